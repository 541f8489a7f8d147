//go:build cgo

// Each part prints the results of calls. They must be the same on the real kernel, however busy it is.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "calls.h"

static int s[2];
static char big[20 << 20], small[1 << 16];
static const struct timespec moment = {0, 5000000}, now = {0, 0};
static const struct itimerspec often = {{0, 1000000}, {0, 1000000}};
static volatile int count, code, value, blocked, stackFlags, done;
static sem_t semaphore;
static pthread_t first;

static pthread_t start(void *(*f)(void *)) { pthread_t t; pthread_create(&t, 0, f, 0); return t; }
static long join(pthread_t t) { void *result; pthread_join(t, &result); return (long)result; }
static sigset_t *only(int signal) { static __thread sigset_t set; sigemptyset(&set); sigaddset(&set, signal); return &set; }
static int isBlocked(int signal) { sigset_t set; sigprocmask(0, 0, &set); return sigismember(&set, signal); }
static int events(int fd) { struct pollfd p = {fd, POLLIN | POLLOUT | POLLRDHUP | POLLRDNORM}; poll(&p, 1, 0); return p.revents; }
static void await(int fd, int event) { poll(&(struct pollfd){fd, event}, 1, -1); }
static int unread(int fd) { int n; return ioctl(fd, FIONREAD, &n) ?: n; }
static int limit(int fd, int name, int us) { return setsockopt(fd, SOL_SOCKET, name, &(struct timeval){0, us}, sizeof(struct timeval)); }
static void pair(void) { socketpair(AF_UNIX, SOCK_STREAM, 0, s); }

static void note(int signal, siginfo_t *info, void *context) {
	stack_t stack;
	sigaltstack(0, &stack);
	code = info->si_code, value = info->si_value.sival_int, blocked = isBlocked(signal), stackFlags = stack.ss_flags;
	count++;
}

static void handle(int signal, int flags) {
	count = 0;
	sigaction(signal, &(struct sigaction){.sa_sigaction = note, .sa_flags = SA_SIGINFO | flags}, 0);
}

static int tcp(void) {
	struct sockaddr_in a = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
	int listener = socket(AF_INET, SOCK_STREAM, 0);
	bind(listener, &a, sizeof a);
	listen(listener, 1);
	getsockname(listener, &a, &(socklen_t){sizeof a});
	connect(s[1] = socket(AF_INET, SOCK_STREAM, 0), &a, sizeof a);
	s[0] = accept(listener, 0, 0);
	return listener;
}

static void *drain(void *unused) {
	unsigned sum = 0;
	for (int n; (n = read(s[0], small, sizeof small)) > 0;)
		for (int i = 0; i < n; i++) sum = sum * 31 + small[i];
	return (void *)(long)sum;
}

static void *trickle(void *unused) {
	for (int i = 0; i < 5; i++) usleep(1000), write(s[1], &"abcde"[i], 1);
	close(s[1]);
	return 0;
}

static void transfers(void) {
	for (int i = 0; i < sizeof big; i += 999) big[i] = i;
	for (int kind = 0; kind < 3; kind++) {
		kind == 0 ? pair() : kind == 1 ? (void)pipe(s) : (void)tcp();
		pthread_t reader = start(drain);
		SHOW(write(s[1], big, kind == 2 ? sizeof big : 1 << 20));
		SHOW(send(s[1], big, 1 << 20, 0));
		close(s[1]);
		SHOW(join(reader));
	}
	pair();
	pthread_t writer = start(trickle);
	SHOW(recv(s[0], small, 3, MSG_WAITALL));
	SHOW(memcmp(small, "abc", 3));
	SHOW(recv(s[0], small, 3, MSG_WAITALL));
	join(writer);
	socketpair(AF_UNIX, SOCK_DGRAM, 0, s);
	write(s[1], big, 9), write(s[1], big, 4);
	SHOW(unread(s[0]));
	SHOW(recv(s[0], small, 2, MSG_TRUNC));
	int file = open("file", O_RDWR | O_CREAT, 0600);
	off_t offset = 2;
	pwrite(file, "abcdef", 6, 0), pair();
	SHOW(sendfile(s[1], file, &offset, 9));
	SHOW(sendfile(s[1], file, 0, 1));
	SHOW(offset * 100 + unread(file) * 10 + unread(s[0]));
}

static void timeouts(void) {
	int listener = tcp();
	SHOW(limit(s[0], SO_RCVTIMEO, 1000000));
	limit(s[0], SO_RCVTIMEO, 5000), limit(listener, SO_RCVTIMEO, 5000);
	SHOW(read(s[0], small, 1));
	SHOW(accept(listener, 0, 0));
	pair(), limit(s[1], SO_SNDTIMEO, 5000);
	SHOW(write(s[1], big, sizeof big) > 0);
	SHOW(write(s[1], big, 1 << 20));
	fd_set in = {0}, out = {0};
	struct timeval rest = {0, 5000};
	FD_SET(s[1], &in);
	SHOW(select(s[1] + 1, &in, 0, 0, &rest));
	SHOW(FD_ISSET(s[1], &in) + rest.tv_usec);
	FD_SET(s[0], &in), FD_SET(s[0], &out), FD_SET(s[1], &out);
	SHOW(select(s[1] + 1, &in, &out, 0, 0));
	close(s[0]);
	SHOW(select(s[1] + 1, &in, 0, 0, 0));
}

static void hangups(void) {
	pair(), shutdown(s[1], SHUT_WR), SHOW(events(s[0]));
	close(s[1]), SHOW(events(s[0]));
	handle(SIGPIPE, 0);
	SHOW(send(s[0], "x", 1, MSG_NOSIGNAL)), SHOW(count);
	SHOW(write(s[0], "x", 1)), SHOW(count);
	tcp(), close(s[1]), await(s[0], POLLIN), SHOW(events(s[0]));
	write(s[0], "x", 1), await(s[0], 0), SHOW(events(s[0]));
	SHOW(events(socket(AF_INET, SOCK_STREAM, 0)));
	pipe(s), close(s[0]), SHOW(events(s[1]));
	pipe(s), close(s[1]), SHOW(events(s[0]));
	int inner = epoll_create1(0), outer = epoll_create1(0);
	struct epoll_event e = {EPOLLIN};
	SHOW(epoll_ctl(outer, EPOLL_CTL_ADD, inner, &e));
	SHOW(epoll_ctl(inner, EPOLL_CTL_ADD, outer, &e));
	for (int i = 0; i < 2; i++) epoll_ctl(inner, EPOLL_CTL_ADD, dup(s[0]), &(struct epoll_event){0, {.fd = i}});
	for (int i = 0; i < 3; i++) epoll_wait(inner, &e, 1, 0), SHOW(e.events + e.data.fd);
	SHOW(epoll_wait(outer, &e, 1, 0));
}

static void *pester(void *unused) {
	while (!done) pthread_kill(first, SIGUSR1), usleep(2000);
	return 0;
}

static void *release(void *unused) {
	for (int from = count; count < from + 3;) usleep(1000);
	write(s[1], "x", 1);
	for (int from = count; count < from + 3;) usleep(1000);
	sem_post(&semaphore);
	return 0;
}

static void interruptions(void) {
	pair(), handle(SIGUSR1, 0);
	pthread_t sender = start(pester);
	SHOW(read(s[0], small, 1));
	SHOW(sem_wait(&semaphore));
	SHOW(write(s[0], big, 1 << 20) < 1 << 20);
	handle(SIGUSR1, SA_RESTART), start(release);
	SHOW(read(s[0], small, 1));
	SHOW(sem_wait(&semaphore));
	SHOW(poll(0, 0, -1)), SHOW(select(0, 0, 0, 0, 0)), SHOW(pause());
	SHOW(epoll_wait(epoll_create1(0), (void *)small, 1, -1));
	SHOW(sleep(1000) > 900);
	done = 1, join(sender);
}

static void *unlockFile(void *unused) {
	while (count < 3) usleep(1000);
	flock(s[0], LOCK_UN);
	return 0;
}

static void locks(void) {
	struct flock whole = {F_WRLCK};
	for (int i = 0; i < 2; i++) s[i] = creat("lock", 0600);
	flock(s[0], LOCK_EX), fcntl(s[0], F_OFD_SETLK, &whole), handle(SIGUSR1, 0);
	pthread_t sender = start(pester);
	SHOW(flock(s[1], LOCK_EX)), SHOW(fcntl(s[1], F_OFD_SETLKW, &whole));
	flock(s[0], LOCK_UN), SHOW(flock(s[0], LOCK_EX | LOCK_NB));
	handle(SIGUSR1, SA_RESTART), start(unlockFile), SHOW(flock(s[1], LOCK_EX));
	for (count = 0; !count;) time(0);
	for (count = 0; !count;) __builtin_ia32_rdtsc();
	done = 1, join(sender);
}

static void *awaitTerm(void *unused) { return (void *)(long)sigwaitinfo(only(SIGTERM), 0); }

static void masks(void) {
	handle(SIGUSR1, 0), sigprocmask(SIG_BLOCK, only(SIGUSR1), 0);
	raise(SIGUSR1), raise(SIGUSR1), SHOW(count);
	sigset_t set;
	sigpending(&set), SHOW(sigismember(&set, SIGUSR1));
	SHOW(sigsuspend(only(SIGHUP))), SHOW(count), SHOW(code), SHOW(blocked), SHOW(isBlocked(SIGUSR1));
	raise(SIGUSR1), SHOW(ppoll(0, 0, 0, only(SIGHUP)));
	raise(SIGUSR1), SHOW(pselect(0, 0, 0, 0, 0, only(SIGHUP)));
	raise(SIGUSR1), SHOW(ppoll(0, 0, &now, only(SIGHUP))), SHOW(count);
	raise(SIGUSR1), SHOW(pselect(0, 0, 0, 0, &now, only(SIGHUP))), SHOW(count);
	SHOW(ppoll(0, 0, &moment, only(SIGHUP))), SHOW(isBlocked(SIGHUP));
	raise(SIGUSR1), signal(SIGUSR1, SIG_IGN), SHOW(sigtimedwait(only(SIGUSR1), 0, &moment));
	handle(SIGRTMIN, 0), sigprocmask(SIG_BLOCK, only(SIGRTMIN), 0);
	for (int i = 0; i < 3; i++) pthread_sigqueue(first, SIGRTMIN, (union sigval){i});
	sigprocmask(SIG_UNBLOCK, only(SIGRTMIN), 0), SHOW(count), SHOW(value);
	sigaltstack(&(stack_t){small, 0, sizeof small}, 0);
	handle(SIGUSR2, SA_RESETHAND | SA_NODEFER | SA_ONSTACK), raise(SIGUSR2);
	SHOW(blocked), SHOW(stackFlags), SHOW(signal(SIGUSR2, SIG_IGN) == SIG_DFL);
}

static void process(void) {
	sigprocmask(SIG_BLOCK, only(SIGTERM), 0);
	pthread_t waiter = start(awaitTerm);
	usleep(1000), kill(getpid(), SIGTERM), SHOW(join(waiter));
	int fd = signalfd(-1, only(SIGTERM), SFD_NONBLOCK);
	struct signalfd_siginfo info;
	SHOW(read(fd, &info, sizeof info));
	kill(getpid(), SIGTERM), await(fd, POLLIN);
	SHOW(read(fd, &info, sizeof info)), SHOW(info.ssi_signo), SHOW(info.ssi_pid == getpid());
	SHOW(raise(SIGCHLD));
	raise(SIGTERM), sigprocmask(SIG_UNBLOCK, only(SIGTERM), 0), puts("not reached");
}

static void post(union sigval unused) { sem_post(&semaphore); }

static void timers(void) {
	SHOW(alarm(1000)), SHOW(alarm(0) > 900);
	handle(SIGALRM, SA_RESTART), ualarm(1000, 1000);
	while (count < 3) usleep(1000);
	SHOW(code), ualarm(0, 0);
	timer_t timer;
	siginfo_t info;
	sigprocmask(SIG_BLOCK, only(SIGUSR1), 0);
	struct sigevent event = {{7}, SIGUSR1, SIGEV_THREAD_ID, {._tid = gettid()}};
	timer_create(CLOCK_MONOTONIC, &event, &timer), timer_settime(timer, 0, &often, 0), usleep(10000);
	SHOW(sigwaitinfo(only(SIGUSR1), &info)), SHOW(info.si_value.sival_int), SHOW(info.si_overrun > 0);
	SHOW(timer_delete(timer)), SHOW(timer_delete(timer));
	timer_create(CLOCK_REALTIME, &(struct sigevent){.sigev_notify = SIGEV_THREAD, .sigev_notify_function = post}, &timer);
	timer_settime(timer, 0, &(struct itimerspec){now, moment}, 0), SHOW(sem_wait(&semaphore));
	int fd = timerfd_create(CLOCK_REALTIME, 0);
	long n;
	timerfd_settime(fd, 0, &often, 0), usleep(10000), SHOW(read(fd, &n, 8)), SHOW(n > 1);
	timerfd_settime(fd, 0, &(struct itimerspec){now, moment}, 0), read(fd, &n, 8), SHOW(n), SHOW(events(fd));
	timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){now, {1000}}, 0), SHOW(read(fd, &n, 8));
}

static sigjmp_buf back;
static char *page;
static pthread_mutex_t robust;
static void jump(int signal) { siglongjmp(back, signal); }
static void permit(int signal) { blocked = isBlocked(signal), mprotect(page, 1, PROT_WRITE); }
static void *abandon(void *unused) { pthread_mutex_lock(&robust), sem_post(&semaphore), usleep(5000); return 0; }

static void frames(void) {
	page = mmap(0, 1, PROT_NONE, MAP_PRIVATE | MAP_ANON, -1, 0);
	signal(SIGSEGV, jump);
	if (!sigsetjmp(back, 1)) *(volatile char *)page = 1;
	signal(SIGSEGV, permit), *(volatile char *)page = 2;
	SHOW(*page), SHOW(blocked), SHOW(isBlocked(SIGSEGV));
	pair();
	pthread_t reader = start(drain);
	usleep(1000), SHOW(setuid(getuid())); // the C library signals each thread
	pthread_cancel(reader), SHOW(join(reader) == (long)PTHREAD_CANCELED);
	pthread_mutexattr_t kind;
	pthread_mutexattr_init(&kind), pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST), pthread_mutex_init(&robust, &kind);
	join(start(abandon)), SHOW(pthread_mutex_lock(&robust));
	pthread_mutex_consistent(&robust), pthread_mutex_unlock(&robust), sem_wait(&semaphore);
	start(abandon), sem_wait(&semaphore), SHOW(pthread_mutex_lock(&robust));
}

static void machine(void) {
	prctl(PR_SET_NAME, "a name that is too long"), prctl(PR_GET_NAME, small), puts(small);
	SHOW(prctl(PR_SET_DUMPABLE, 0)), SHOW(prctl(PR_GET_DUMPABLE));
	SHOW(sched_get_priority_max(SCHED_OTHER)), SHOW(sched_getcpu() >= 0);
	pipe(s), SHOW(ioctl(s[0], FIOCLEX)), SHOW(fcntl(s[0], F_GETFD)), SHOW(fcntl(s[0], F_GETPIPE_SZ));
	char *heap = mmap(0, 1 << 28, PROT_NONE, MAP_PRIVATE | MAP_ANON, -1, 0);
	for (int i = 0; i < 100; i++) count += mmap(heap + (i % 7 << 20), 1 << 27, PROT_WRITE, MAP_PRIVATE | MAP_ANON | MAP_FIXED, -1, 0) != MAP_FAILED;
	SHOW(count);
	clockid_t clock;
	struct timespec used;
	pthread_getcpuclockid(first, &clock), clock_gettime(clock, &used), SHOW(used.tv_sec < 100);
	SHOW(if_nametoindex("lo") > 0);
	SHOW(ioctl(socket(AF_INET, SOCK_DGRAM, 0), SIOCETHTOOL, &(struct ifreq){.ifr_name = "lo", .ifr_data = (void *)(int[64]){ETHTOOL_GDRVINFO}}));
	struct ifaddrs *all;
	SHOW(getifaddrs(&all));
	for (; all; all = all->ifa_next) {
		struct sockaddr_in *a = (void *)all->ifa_addr;
		if (a && a->sin_family == AF_INET && a->sin_addr.s_addr == htonl(INADDR_LOOPBACK)) puts(all->ifa_name);
	}
}

enum { PAGE = 4096, RW = PROT_READ | PROT_WRITE };
static char *place(void *hint, long size, int flags) { return mmap(hint, size, RW, MAP_PRIVATE | MAP_ANON | flags, -1, 0); }
static int isLow(char *p) { return (unsigned long)p < 1UL << 31; }

static void addresses(void) {
	char *hints[] = {(char *)0x50000000, (char *)(1L << 32), (char *)(0x3fL << 40)}, *p;
	for (int i = 0; i < 3; i++) {
		SHOW((p = place(hints[i], 2 * PAGE, 0)) == hints[i]), *p = 7;
		SHOW(*place(p, PAGE, 0)), SHOW((long)place(p, PAGE, MAP_FIXED_NOREPLACE));
		SHOW(munmap(p + PAGE, PAGE)), SHOW(place(p + PAGE, PAGE, 0) == p + PAGE);
		SHOW(mremap(p, 2 * PAGE, PAGE, 0) == p), SHOW(*(char *)mremap(p, PAGE, 9 * PAGE, MREMAP_MAYMOVE));
	}
	long reserved[] = {0x60000000, 0x48L << 40, 0x4cL << 40, 0x57L << 40, -PAGE}; // by the simulator
	for (int i = 0; i < 5; i++) SHOW(*(p = place((char *)reserved[i], PAGE, 0))), munmap(p, PAGE);
	SHOW(isLow(mmap(0, PAGE, RW, MAP_SHARED | MAP_32BIT, open("file", O_RDWR | O_CREAT, 0600), 0)));
	for (int i = 0; i < 50; i++) count += isLow(p = place(0, 1 << 27, MAP_32BIT)) && !(*p)++, munmap(p + PAGE, (1 << 27) - PAGE);
	SHOW(count), SHOW(isLow(place((char *)(1L << 40), 1, MAP_32BIT))), SHOW((long)place(0, 3L << 29, MAP_32BIT));
}

// These return 1000 plus the signal if the access faults.
static int load(volatile char *p) { int signal = sigsetjmp(back, 1); return signal ? 1000 + signal : *p; }
static int store(volatile char *p) { int signal = sigsetjmp(back, 1); return signal ? 1000 + signal : (*p = 1); }

static void ends(void) {
	signal(SIGBUS, jump), signal(SIGSEGV, jump);
	for (int kind = MAP_SHARED; kind <= MAP_PRIVATE; kind++) {
		int fd = open("file", O_RDWR | O_CREAT | O_TRUNC, 0600);
		char *p = mmap(0, 4 * PAGE, RW, kind, fd, 0);
		SHOW(load(p)), write(fd, "a", 1), SHOW(load(p)), SHOW(load(p + PAGE - 1)), SHOW(store(p + PAGE));
		pwrite(fd, "b", 1, PAGE), SHOW(load(p + PAGE)), SHOW(store(p + PAGE)), SHOW(load(p + 2 * PAGE));
		pread(fd, small, 1, PAGE), SHOW(*small);
		ftruncate(fd, PAGE), SHOW(load(p + PAGE)), SHOW(msync(p, 4 * PAGE, MS_SYNC));
		posix_fallocate(fd, 0, 5 * PAGE), SHOW(load(p + PAGE));
		p = mremap(p, 4 * PAGE, 8 * PAGE, MREMAP_MAYMOVE), SHOW(load(p + 4 * PAGE)), SHOW(load(p + 5 * PAGE));
		mprotect(p, 8 * PAGE, PROT_READ), SHOW(load(p + 5 * PAGE)), SHOW(store(p + 5 * PAGE));
		close(fd), truncate("file", 0), SHOW(load(p)), munmap(p, 8 * PAGE);
		fd = open("file", O_RDWR), p = mmap(0, 1L << 36, PROT_READ, kind, fd, PAGE); // as LMDB does
		pwrite(fd, "c", 1, PAGE), SHOW(load(p)), SHOW(load(p + PAGE));
		SHOW(mprotect(p, PAGE, RW));
		SHOW(store(p));
		pread(fd, small, 1, PAGE);
		SHOW(*small);
		p = mmap(0, PAGE, PROT_READ, kind, open("file", O_RDONLY), 0);
		SHOW(mprotect(p, PAGE, RW));
		p = mmap(0, 2 * PAGE, RW, kind, fd, 0), munmap(p + PAGE, PAGE);
		SHOW(msync(p, 2 * PAGE, MS_SYNC)), SHOW(msync(p, PAGE, MS_SYNC)), SHOW(msync(0, 1, MS_ASYNC));
		SHOW(msync(place(0, PAGE, 0), PAGE, MS_SYNC));
	}
}

static void last(void) { puts("the last thread ends"), syscall(SYS_exit, 0); }

// These parts run only in the simulator.
static void profile(void) { setitimer(ITIMER_PROF, &(struct itimerval){{0}, {1}}, 0); }
static void inherit(void) { syscall(SYS_futex, &count, 6, 0, 0); }
static void change(void) { syscall(SYS_futex, &count, 5, 0, 0, &code, 0); }
static void bare(void) { while (!count) {} }
static void grow(void) { for (;;) mmap(mmap(0, 1 << 28, 0, MAP_PRIVATE | MAP_ANON, -1, 0), 1 << 28, PROT_WRITE, MAP_PRIVATE | MAP_ANON | MAP_FIXED, -1, 0); }
static void hinted(void) { for (long i = 1; i < 9; i++) place((char *)(i << 40), 1 << 30, 0); }
static char *emptyFile(long size) { return mmap(0, size, RW, MAP_PRIVATE, open("file", O_RDWR | O_CREAT, 0600), 0); }
static void copies(void) { emptyFile(3L << 30); }
static void source(void) { write(1, emptyFile(1), 1); }
static void target(void) { read(open("/dev/zero", O_RDONLY), emptyFile(1), 1); }
static void *descend(void *p) { volatile char frame[1 << 20]; frame[0] = 1, sleep(9); return p; }
static void stacks(void) { place(0, 1900L << 20, 0); for (int i = 0; i < 200; i++) start(descend); sleep(9); }
static void sleeps(void) { clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &(struct timespec){time(0) + 10}, 0); }
static void waits(void) { sem_timedwait(&semaphore, &(struct timespec){time(0) + 10}); }
static void urgent(void) { syscall(SYS_io_uring_setup, 0, 0), tcp(), send(s[0], "x", 1, MSG_OOB); }
static void faultWith(void (*handler)(int)) {
	signal(SIGSEGV, handler);
	*(volatile char *)8 = 1;
}
static void aborts(void) { faultWith((void (*)(int))abort); }
static void exits(void) { faultWith(_exit); }
static void recovers(void) {
	signal(SIGSEGV, jump);
	load((char *)8);
	abort();
}
static void stopped(void) { handle(SIGTERM, 0); while (!count) sleep(1); }

void run(const char *name) {
	setvbuf(stdout, 0, _IOLBF, 0), sem_init(&semaphore, 0, 0), first = pthread_self();
	runAIO(name);
	runFork(name);
	PART(transfers) PART(timeouts) PART(hangups) PART(interruptions) PART(masks) PART(process)
	PART(timers) PART(frames) PART(machine) PART(urgent) PART(stopped) PART(locks) PART(last)
	PART(addresses) PART(ends) PART(hinted) PART(aborts) PART(exits) PART(recovers)
	PART(copies) PART(source) PART(target) PART(stacks)
	PART(profile) PART(inherit) PART(change) PART(bare) PART(grow) PART(sleeps) PART(waits)
}

#ifdef ALONE
int main(int argc, char **argv) { run(argv[1]); }
#endif
