// Each part starts other processes. Those up to "identities" print the same on the real kernel.
#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../calls/calls.h"

#define CHILD(...) ({ pid_t id = fork(); if (id == 0) { __VA_ARGS__; _exit(0); } id; })
#define RW (PROT_READ | PROT_WRITE)

static char **arguments, byte;
static int fds[2];

static int end(pid_t child) {
	int status = -1;
	waitpid(child, &status, 0);
	return WIFSIGNALED(status) ? 1000 + WTERMSIG(status) : WEXITSTATUS(status);
}

static void *ticks(void *count) { for (;;) ++*(volatile int *)count, usleep(100); }
static void *ownID(void *id) { return *(int *)id = gettid(), id; }

static void forks(void) {
	static int count;
	pid_t self = getpid();
	pthread_t thread;
	pthread_create(&thread, 0, ticks, &count);
	SHOW(end(CHILD(int before = count; usleep(5000); _exit(count == before && getppid() == self && getpid() == gettid() ? 7 : 1))));
	int *ids = mmap(0, 8, RW, MAP_SHARED | MAP_ANON, -1, 0);
	for (int i = 0; i < 2; i++) end(CHILD(pthread_create(&thread, 0, ownID, ids + i); pthread_join(thread, 0)));
	SHOW(ids[0] != ids[1] && ids[0] && ids[1]);
	for (int i = 0; i < 2; i++) end(CHILD(syscall(SYS_getrandom, ids + i, 4, 0)));
	SHOW(ids[0] != ids[1]);
	umask(022), mkdir("folder", 0777);
	SHOW(end(CHILD(chdir("folder"); _exit(umask(077)))));
	SHOW(umask(022) == 022 && access("folder", F_OK) == 0);
	SHOW(wait(0));
}

static void waits(void) {
	siginfo_t info = {0};
	int status;
	pid_t child = CHILD(pause());
	SHOW(waitpid(child, &status, WNOHANG));
	kill(child, SIGSTOP);
	SHOW(waitpid(child, &status, WUNTRACED) == child && WIFSTOPPED(status));
	kill(child, SIGCONT);
	SHOW(waitpid(child, &status, WCONTINUED) == child && WIFCONTINUED(status));
	kill(child, SIGTSTP), kill(child, SIGCONT), usleep(5000);
	kill(child, SIGTERM);
	SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
	SHOW(info.si_pid == child && info.si_code == CLD_KILLED && info.si_status == SIGTERM);
	SHOW(kill(child, 0));
	SHOW(end(child));
	SHOW(kill(child, 0));
	SHOW(end(CHILD(close(2); *(volatile int *)8 = 1)));
	SHOW(end(CHILD(abort())));
	sigset_t set;
	struct signalfd_siginfo got;
	sigemptyset(&set), sigaddset(&set, SIGCHLD), sigprocmask(SIG_BLOCK, &set, 0);
	int fd = signalfd(-1, &set, 0);
	child = CHILD(_exit(3));
	SHOW(read(fd, &got, sizeof got) > 0 && got.ssi_pid == child && got.ssi_code == CLD_EXITED && got.ssi_status == 3);
	end(child);
	signal(SIGCHLD, SIG_IGN);
	CHILD(usleep(1000));
	SHOW(wait(0));
}

static void groups(void) {
	pid_t leader = CHILD(pause()), other = CHILD(pause()), outsider = CHILD(pause());
	SHOW(setpgid(leader, 0) | setpgid(other, leader));
	SHOW(getpgid(other) == leader && getsid(other) == getsid(0));
	SHOW(kill(-leader, SIGKILL));
	SHOW(end(-leader) + end(-leader));
	SHOW(kill(outsider, SIGINT) + end(outsider));
	SHOW(end(CHILD(_exit(setsid() == getpid() && getpgrp() == getpid() && setsid() < 0))));
	prctl(PR_SET_CHILD_SUBREAPER, 1), pipe(fds);
	end(CHILD(CHILD(prctl(PR_SET_PDEATHSIG, SIGUSR1); write(fds[1], "", 1); pause()); read(fds[0], &byte, 1)));
	SHOW(end(-1));
}

static void execs(void) {
	pid_t child;
	char *missing[] = {"missing", 0};
	SHOW(posix_spawn(&child, "/missing", 0, 0, missing, 0));
	SHOW(execv("/", missing));
	int fd = open("plain", O_WRONLY | O_CREAT, 0755);
	dprintf(fd, "no program\n"), close(fd);
	SHOW(execv("plain", missing));
	fd = open("script", O_WRONLY | O_CREAT, 0755);
	dprintf(fd, "#!/bin/sh -e\necho \"$0 $1 $A\" | while read line; do echo \"[$line]\"; done\nfalse\necho no\n"), close(fd);
	SHOW(end(CHILD(execle("./script", "name", "one", 0, (char *[]){"A=b", 0}))));
	SHOW(system("exit 5") >> 8);
	SHOW(fgetc(popen("echo x", "r")));
	volatile int shared = 0;
	if (vfork() == 0) shared = 1, _exit(0);
	SHOW(shared);
	dup2(1, 20), dup3(1, 21, O_CLOEXEC), signal(SIGUSR1, SIG_IGN), signal(SIGUSR2, exit), alarm(100);
	sigset_t set;
	sigemptyset(&set), sigaddset(&set, SIGHUP), sigaddset(&set, SIGINT), sigprocmask(SIG_BLOCK, &set, 0), kill(getpid(), SIGHUP), raise(SIGINT);
	setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, 200});
	execl("/proc/self/exe", "another name", "afterExec", 0);
}

static void afterExec(void) {
	sigset_t set;
	puts(arguments[0]);
	SHOW(fcntl(20, F_GETFD));
	SHOW(fcntl(21, F_GETFD));
	SHOW(signal(SIGUSR1, SIG_DFL) == SIG_IGN && signal(SIGUSR2, SIG_DFL) == SIG_DFL && alarm(0) > 90);
	SHOW(sigpending(&set) + sigismember(&set, SIGHUP) + sigismember(&set, SIGINT));
	SHOW(getdtablesize());
}

static void descriptors(void) {
	int fd = open("file", O_RDWR | O_CREAT, 0600), set = epoll_create1(0);
	end(CHILD(write(fd, "abc", 3); fcntl(fd, F_SETFL, O_APPEND)));
	SHOW(lseek(fd, 0, SEEK_CUR) == 3 && fcntl(fd, F_GETFL) & O_APPEND);
	SHOW(end(CHILD(closefrom(fd); _exit(fcntl(fd, F_GETFD) + fcntl(set, F_GETFD) + 2))));
	struct flock lock = {.l_type = F_WRLCK};
	pipe(fds);
	pid_t child = CHILD(fcntl(fd, F_SETLK, &lock); write(fds[1], "", 1); pause());
	read(fds[0], &byte, 1);
	SHOW(fcntl(fd, F_SETLK, &lock));
	struct flock held = lock;
	SHOW(fcntl(fd, F_GETLK, &held) == 0 && held.l_pid == child);
	pid_t waiter = CHILD(fcntl(fd, F_SETLKW, &lock); pause());
	usleep(5000), kill(waiter, SIGKILL), end(waiter), kill(child, SIGKILL), end(child);
	SHOW(fcntl(fd, F_SETLK, &lock));
	struct epoll_event event = {EPOLLIN};
	epoll_ctl(set, EPOLL_CTL_ADD, fds[0], &event);
	child = CHILD(_exit(epoll_wait(set, &event, 1, 5000)));
	usleep(1000), close(fds[0]), write(fds[1], "", 1);
	SHOW(end(child));
	SHOW((signal(SIGPIPE, SIG_IGN), write(fds[1], "", 1)));
}

// heirs has descriptions that stay open only in another process.
static void heirs(void) {
	struct epoll_event event = {EPOLLIN};
	pipe(fds);
	pid_t child = CHILD(int set = epoll_create1(0); epoll_ctl(set, EPOLL_CTL_ADD, fds[0], &event); close(fds[0]); _exit(epoll_wait(set, &event, 1, -1)));
	usleep(5000), write(fds[1], "", 1);
	SHOW(end(child));
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	end(CHILD(
		int timer = timerfd_create(CLOCK_MONOTONIC, 0); timerfd_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 5000000}, 0);
		CHILD(_exit(read(timer, &event, 8)))));
	SHOW(end(-1));
}

static void pingPong(sem_t *mine, sem_t *(*theirs)(void)) {
	sem_init(mine, 1, 0), sem_init(mine + 1, 1, 0);
	pid_t child = CHILD(sem_t *s = theirs ? theirs() : mine; for (int i = 0; i < 20; i++) sem_wait(s), sem_post(s + 1));
	for (int i = 0; i < 20; i++) sem_post(mine), sem_wait(mine + 1);
	SHOW(end(child));
}

static int segment;
static sem_t *inFile(void) { return mmap(0, 4096, RW, MAP_SHARED, open("mapped", O_RDWR), 0); }
static sem_t *inSegment(void) { return shmat(segment, 0, 0); }

static void memory(void) {
	pingPong(mmap(0, 4096, RW, MAP_SHARED | MAP_ANON, -1, 0), 0);
	int fd = open("mapped", O_RDWR | O_CREAT, 0600);
	ftruncate(fd, 4096);
	pingPong(inFile(), inFile);
	pipe(fds);
	pid_t child = CHILD(((char *)inFile())[100] = 'x'; write(fds[1], "", 1); pause());
	read(fds[0], &byte, 1), pread(fd, &byte, 1, 100), kill(child, SIGKILL), end(child);
	SHOW(byte);
	SHOW(mincore(inFile(), 4096, &byte));
	SHOW(mincore((void *)4096, 4096, &byte));

	struct shmid_ds facts;
	segment = shmget(IPC_PRIVATE, 5000, 0600);
	sem_t *attached = inSegment();
	shmctl(segment, IPC_RMID, 0);
	pingPong(attached, inSegment);
	SHOW(end(CHILD(shmctl(segment, IPC_STAT, &facts); _exit(facts.shm_nattch))));
	SHOW(shmctl(segment, IPC_STAT, &facts) + facts.shm_nattch + facts.shm_segsz);
	SHOW(shmdt(attached));
	SHOW(shmctl(segment, IPC_STAT, &facts));

	pthread_mutex_t *mutex = mmap(0, 4096, RW, MAP_SHARED | MAP_ANON, -1, 0);
	pthread_mutexattr_t robust;
	pthread_mutexattr_init(&robust), pthread_mutexattr_setpshared(&robust, 1), pthread_mutexattr_setrobust(&robust, 1);
	pthread_mutex_init(mutex, &robust);
	child = CHILD(pthread_mutex_lock(mutex); write(fds[1], "", 1); usleep(5000); raise(SIGKILL));
	read(fds[0], &byte, 1);
	SHOW(pthread_mutex_lock(mutex));
}

static void proc(void) {
	char path[32], name[32], state;
	int id, parent, group;
	pid_t child = CHILD(setpgid(0, 0); execl("/bin/sh", "sh", "-c", "exit", 0));
	waitid(P_PID, child, &(siginfo_t){0}, WEXITED | WNOWAIT);
	sprintf(path, "/proc/%d/stat", child);
	fscanf(fopen(path, "r"), "%d %s %c %d %d", &id, name, &state, &parent, &group);
	printf("%s %c %d\n", name, state, id == child && parent == getpid() && group == child);
	end(child);
	SHOW(access(path, F_OK));

	struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	int listener = socket(AF_INET, SOCK_STREAM, 0), rows = 0;
	bind(listener, (void *)&a, sizeof a), listen(listener, 1), getsockname(listener, (void *)&a, &(socklen_t){sizeof a});
	sprintf(name, "0100007F:%04X 00000000:0000 0A", ntohs(a.sin_port));
	FILE *table = fopen("/proc/net/tcp", "r");
	for (char row[256]; fgets(row, sizeof row, table);) rows += strstr(row, name) != 0;
	SHOW(rows);
	SHOW(mprotect(mmap(0, 8L << 40, PROT_NONE, MAP_PRIVATE | MAP_ANON | MAP_NORESERVE, -1, 0), 4096, RW));
}

static void rights(void) {
	int pair[2];
	char control[CMSG_SPACE(4)] = {0}, text[8] = "ab";
	struct msghdr m = {.msg_iov = &(struct iovec){text, 2}, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
	struct cmsghdr *c = CMSG_FIRSTHDR(&m);
	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	end(CHILD(
		pipe(fds); write(fds[1], "x", 1);
		c->cmsg_level = SOL_SOCKET; c->cmsg_type = SCM_RIGHTS; c->cmsg_len = CMSG_LEN(4); *(int *)CMSG_DATA(c) = fds[0];
		sendmsg(pair[1], &m, 0); write(pair[1], "cd", 2)));
	m.msg_iov->iov_len = 8;
	SHOW(recvmsg(pair[0], &m, 0));
	SHOW(read(*(int *)CMSG_DATA(c), text, 8));
	SHOW(read(*(int *)CMSG_DATA(c), text, 8));
	SHOW(recvmsg(pair[0], &m, 0) + m.msg_controllen);
}

static void awaitSleep(pid_t child) { usleep(50000); }

// stopped shows a call of a child that is stopped in it. Before the child goes on, it gets a byte.
#define STOPPED(signal, call) do { \
	socketpair(AF_UNIX, SOCK_STREAM, 0, fds); \
	pid_t child = CHILD(setpgid(0, 0); SHOW(call)); \
	awaitSleep(child), kill(child, signal), waitpid(child, 0, WUNTRACED), write(fds[1], "", 1), kill(child, SIGCONT), end(child); \
} while (0)

static int inEpoll(void) {
	int set = epoll_create1(0);
	struct epoll_event event = {EPOLLIN};
	return epoll_ctl(set, EPOLL_CTL_ADD, fds[0], &event), epoll_wait(set, &event, 1, -1);
}

static int withTimeout(int fd) { return setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){60}, 16), fd; }

static void stops(void) {
	static char much[1 << 20];
	STOPPED(SIGSTOP, inEpoll());
	STOPPED(SIGTSTP, inEpoll());
	STOPPED(SIGSTOP, sigtimedwait(&(sigset_t){1}, 0, &(struct timespec){2}));
	STOPPED(SIGSTOP, read(withTimeout(fds[0]), &byte, 1));
	STOPPED(SIGSTOP, read(fds[0], &byte, 1));
	STOPPED(SIGTSTP, read(fds[0], &byte, 1));
	STOPPED(SIGSTOP, poll(&(struct pollfd){fds[0], POLLIN}, 1, 60000));
	STOPPED(SIGSTOP, usleep(200000));
	STOPPED(SIGSTOP, write(fds[0], much, sizeof much) < sizeof much);
	STOPPED(SIGSTOP, (write(fds[1], "ab", 2), recv(fds[0], much, 4, MSG_WAITALL)));
}

static volatile int heard;
static void hear(int signal) { heard++; }

static void orphans(void) {
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	end(CHILD(setsid(); waitpid(CHILD(setpgid(0, 0); raise(SIGSTOP); pause()), 0, WUNTRACED)));
	SHOW(end(-1));
	sigaction(SIGCHLD, &(struct sigaction){.sa_handler = hear, .sa_flags = SA_NOCLDSTOP | SA_NOCLDWAIT | SA_RESTART}, 0);
	pid_t child = CHILD(raise(SIGSTOP));
	waitpid(child, 0, WUNTRACED), awaitSleep(child);
	SHOW(heard);
	SHOW((kill(child, SIGCONT), wait(0)));
}

static int *newWord(void) { return mmap(0, 4096, RW, MAP_SHARED | MAP_ANON, -1, 0); }
static int awaitWord(int *word) { return syscall(SYS_futex, word, 0, 0, 0); }
static int wakeWord(int *word, int most) { return syscall(SYS_futex, word, 1, most); }

static void futexes(void) {
	pid_t stranger = CHILD(awaitWord(newWord())); // at the same address
	int *word = newWord();
	for (int i = 0; i < 4; i++) awaitSleep(CHILD(awaitWord(word); __sync_fetch_and_add(word + 1, 1)));
	SHOW(wakeWord(word, 1) + wakeWord(word, 1));
	SHOW((awaitSleep(0), word[1]));
	SHOW(wakeWord(word, 100));
	SHOW(wakeWord(word, 100));
	kill(stranger, SIGKILL);
}

static void others(void) {
	struct rlimit limit;
	int before = getdtablesize(), nice = getpriority(PRIO_PROCESS, 0);
	pipe(fds);
	pid_t child = CHILD(read(fds[0], &byte, 1); SHOW(getdtablesize()); SHOW(getpriority(PRIO_PROCESS, 0)); SHOW(fcntl(fds[1], F_GETFL) & O_NONBLOCK));
	SHOW(prlimit(child, RLIMIT_NOFILE, &(struct rlimit){50, 50}, 0) | setpriority(PRIO_PROCESS, child, 19));
	ioctl(fds[1], FIONBIO, &(int){1}), write(fds[1], "", 1), end(child);
	SHOW(getdtablesize() == before && getpriority(PRIO_PROCESS, 0) == nice);
	SHOW(prlimit(child, RLIMIT_NOFILE, 0, &limit));
	SHOW(sched_getscheduler(child));
	SHOW(sched_setaffinity(0, 8, (void *)&(long){0}));
}

static int isSame(int a, int b) {
	struct stat one, other;
	return fstat(a, &one), fstat(b, &other), one.st_dev == other.st_dev && one.st_ino == other.st_ino;
}

static void identities(void) {
	int more[2];
	pipe(fds), pipe(more);
	SHOW(isSame(fds[0], fds[1]) - isSame(fds[0], more[0]));
	SHOW(isSame(open("/proc/version", O_RDONLY), open("/proc/meminfo", O_RDONLY)));
	symlink("/dev/null", "null"), symlink("null", "chain"), symlink("/dev", "devices"), symlink("/dev/stdout", "out");
	SHOW(isSame(open("chain", O_WRONLY | O_CREAT, 0600), open("devices/null", O_RDONLY)));
	SHOW(open("null", O_WRONLY | O_CREAT | O_EXCL, 0600));
	SHOW(write(open("out", O_WRONLY | O_CREAT | O_APPEND, 0600), "linked\n", 7));
	SHOW(fsync(open("null", O_WRONLY)));
	SHOW(flock(open("/proc/self/exe", O_RDONLY), LOCK_EX) + flock(open("/proc/self/exe", O_RDONLY), LOCK_SH | LOCK_NB));
}

static void refusals(void) {
	int fd = open("file", O_RDWR | O_CREAT, 0600);
	SHOW(madvise(newWord(), 4096, MADV_WIPEONFORK) + madvise(newWord(), 4096, MADV_DONTFORK) + setuid(7) + setgid(7) + fchown(fd, 7, 7) +
		setrlimit(RLIMIT_STACK, &(struct rlimit){8 << 20, 8 << 20}) + setrlimit(RLIMIT_STACK, &(struct rlimit){1 << 20, 1 << 20}) +
		setrlimit(RLIMIT_SIGPENDING, &(struct rlimit){1, 1}) + setrlimit(RLIMIT_FSIZE, &(struct rlimit){1, 1}) + (long)mmap(0, 4096, RW, MAP_SHARED_VALIDATE | MAP_SYNC, fd, 0));
}

// robust ends with a robust mutex of a file.
static void robust(void) {
	int isNew = access("mapped", F_OK);
	ftruncate(open("mapped", O_RDWR | O_CREAT, 0600), 4096);
	pthread_mutex_t *mutex = (void *)inFile();
	pthread_mutexattr_t kind;
	pthread_mutexattr_init(&kind), pthread_mutexattr_setpshared(&kind, 1), pthread_mutexattr_setrobust(&kind, 1);
	if (isNew) pthread_mutex_init(mutex, &kind);
	puts(strerror(pthread_mutex_trylock(mutex))), pause();
}

static void bomb(void) { for (;;) if (fork() == 0) pause(); }
static void stays(void) { CHILD(CHILD(pause()); pause()), CHILD(execl("/proc/self/exe", "", "pauses", 0)), pause(); }
static void pauses(void) { pause(); }
static void leaves(void) { CHILD(pause()); }
static void real(void) { SHOW(execl("/usr/bin/env", "env", 0)); }
static void namespaces(void) { SHOW(syscall(SYS_clone, 0x10000000 | SIGCHLD, 0)); }
static void lacks(void) { end(CHILD(syscall(SYS_reboot, 0, 0, 0, 0))); }

static void capabilities(void) {
	unsigned header[2] = {0}, sets[6] = {0};
	SHOW(syscall(SYS_capget, header, 0));
	SHOW(syscall(SYS_capget, header, sets));
	printf("%x %x\n", header[0], sets[0]);
}

int main(int count, char **all) {
	const char *name = all[1];
	arguments = all, setvbuf(stdout, 0, _IOLBF, 0);
	PART(forks) PART(waits) PART(groups) PART(execs) PART(afterExec) PART(descriptors) PART(heirs) PART(memory) PART(proc) PART(rights)
	PART(stops) PART(orphans) PART(futexes) PART(others) PART(identities) PART(refusals) PART(robust)
	PART(bomb) PART(stays) PART(pauses) PART(leaves) PART(real) PART(namespaces) PART(lacks) PART(capabilities)
}
