// A server for GET /KEY and PUT /KEY=VALUE, with one file for each key. With the argument "check", it tests its image.
#define _GNU_SOURCE
#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

int port(void); // in a library

static int count(const char *folder, const char *name) {
	int n = 0;
	DIR *d = opendir(folder);
	for (struct dirent *e; (e = readdir(d));) n += !strcmp(e->d_name, name);
	closedir(d);
	return n;
}

static void check(void) {
	struct stat s;
	assert(count("/", "app") == 1 && count("/", "data") == 1 && count("/", "usr") == 1 && count("/", "..") == 1);
	assert(count("/app/share", "link") == 1 && count("/app", "secret") == 0);
	assert(!lstat("/app/share/link", &s) && S_ISLNK(s.st_mode));
	assert(!strcmp(realpath("../../app/share/link", 0), "/app/etc/text"));
	assert(!strcmp(realpath("/proc/self/exe", 0), "/app/bin/server"));
	assert(open("/app/share/link", O_RDWR) < 0 && errno == EROFS);
	assert(creat("/app/share/new", 0600) < 0 && errno == EROFS);
	assert(unlink("/app/etc/text") < 0 && errno == EROFS);
	assert(truncate("/app/share/link", 0) < 0 && errno == EROFS);
	assert(mkdir("/app/share", 0700) < 0 && errno == EEXIST);
	assert(open("/app/etc/text/", O_RDONLY) < 0 && errno == ENOTDIR);
	assert(open("/app/share/loop", O_RDONLY) < 0 && errno == ELOOP);
	assert(open("/app/share/../secret", O_RDONLY) < 0 && errno == ENOENT);
	assert(!chdir("/app/share") && !strcmp(getcwd(0, 0), "/app/share"));
	int fd = open("link", O_RDONLY);
	char *own = mmap(0, 5, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd, 0), *shared = mmap(0, 5, PROT_READ, MAP_SHARED, fd, 0);
	own[0] = 'j';
	assert(!strcmp(own, "jello") && !strcmp(shared, "hello") && mprotect(shared, 5, PROT_WRITE) < 0);
	assert(!strcmp(mmap(0, 8192, PROT_READ, MAP_SHARED, fd, 0), "hello"));
	struct flock reads = {F_RDLCK}, writes = {F_WRLCK};
	assert(!fcntl(fd, F_SETLK, &reads) && fcntl(fd, F_SETLK, &writes) < 0 && errno == EBADF);
	assert(!fcntl(fd, F_GETLK, &writes) && writes.l_type == F_UNLCK);
	assert(rmdir("/app/volume") < 0 && errno == EBUSY && rmdir("../volume/") < 0 && errno == EBUSY);
	assert(rename("/app/volume", "/moved") < 0 && errno == EBUSY && rename("/app", "/moved") < 0 && errno == EBUSY);
	assert(!mkdir("/app/volume/own", 0700) && !rmdir("/app/volume/own"));
	assert(creat("/app/volume/new", 0600) >= 0);
}

static char *map(int size, int flags) { return mmap(0, size, PROT_READ, MAP_PRIVATE | flags, open("/app/share/link", O_RDONLY), 0); }

static void *say(void *text) { return fputs(text, stderr), NULL; }
static void *say_and_stay(void *text) { return say(text), pause(), NULL; }
static void die(const char *text) { fputs(text, stderr), abort(); }
static void *die_in_thread(void *text) { return die(text), NULL; }
static void *trap(void *unused) { __builtin_trap(); }
static void abort_at_signal(int number) { abort(); }

static const char *handling;

static void on_fault(int number) {
	if (!strncmp(handling, "logs-", 5)) say("FATAL caught a signal\n"), handling += 5;
	if (!strcmp(handling, "abort")) abort();
	if (!strcmp(handling, "exit")) _exit(0);
	if (!strcmp(handling, "fault")) *(volatile char *)24 = 3;
	signal(number, SIG_DFL);
	if (!strcmp(handling, "resend")) kill(getpid(), number);
	if (!strcmp(handling, "kill")) kill(getpid(), SIGKILL);
}

__attribute__((noinline)) void first_fault(void) { *(volatile char *)8 = 1; }
__attribute__((noinline)) void second_fault(void) { *(volatile char *)16 = 2; }

__attribute__((noinline)) void first_abort(void) { abort(); }
__attribute__((noinline)) void second_abort(void) { say(""), abort(); }

static void (*volatile absent)(void);
__attribute__((noinline)) void null_call(void) { absent(), absent(); }

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static void *flush(void *unused) { return pthread_mutex_lock(&lock), NULL; }

static void *stop_at_signal(void *how) {
	sigset_t set;
	pthread_t t;
	int number;
	sigemptyset(&set), sigaddset(&set, SIGTERM);
	while (!sigwait(&set, &number) && !strcmp(how, "ignores")) {}
	if (!strcmp(how, "deadlock")) pthread_mutex_lock(&lock);
	if (!strcmp(how, "forgets")) pthread_mutex_lock(&lock), pthread_cond_wait(&(pthread_cond_t)PTHREAD_COND_INITIALIZER, &lock);
	pthread_create(&t, 0, flush, 0), pthread_join(t, 0);
	exit(0);
}

// fail writes a text in the way that how names. With "full-" before that, it first waits for a full disk.
static void fail(const char *how, char *text) {
	pthread_t t;
	if (!strncmp(how, "full-", 5)) {
		if (!access("filler", F_OK)) return;
		for (int fd = creat("filler", 0600); write(fd, (char[4096]){0}, 4096) > 0;) fsync(fd), usleep(1000);
		how += 5;
	}
	if (!strncmp(how, "unsynced-", 9)) { // it first waits for a failed sync
		if (!access("filler", F_OK)) return;
		for (int fd = creat("filler", 0600); write(fd, "x", 1) > 0 && !fsync(fd);) usleep(1000);
		how += 9;
	}
	if (!strcmp(how, "limits") && setrlimit(RLIMIT_AS, &(struct rlimit){atol(text) << 30, atol(text) << 30})) exit(1);
	if (!strncmp(how, "drops-", 6) && setuid(65534)) how += 6;
	if (!strncmp(how, "looks-", 6)) access("table", F_OK), how += 6;
	if (!strncmp(how, "syslogs-", 8)) syslog(LOG_CRIT, "%s", text), how += 8;
	if (!strncmp(how, "sleeps-", 7)) usleep(80000), how += 7;
	if (!strncmp(how, "stores-", 7)) write(creat("table", 0600), "x", 1), how += 7;
	if (!strncmp(how, "renames-", 8)) rename("filler", "table"), creat("filler", 0600), how += 8;
	if (!strncmp(how, "reports-", 8)) write(creat("server.log", 0600), text, strlen(text)), sync(), how += 8;
	if (!strcmp(how, "stops")) sigprocmask(SIG_BLOCK, &(sigset_t){{1 << (SIGTERM - 1)}}, 0), pthread_create(&t, 0, stop_at_signal, text);
	if (!strcmp(how, "traps")) __builtin_trap();
	if (!strcmp(how, "other-traps")) pthread_create(&t, 0, trap, 0);
	if (!strcmp(how, "asserts")) assert(!"synced");
	if (!strncmp(how, "hides-", 6)) handling = "exit", signal(SIGABRT, on_fault), how += 6;
	if (!strncmp(how, "logs-", 5)) handling = how, signal(SIGABRT, on_fault), how = "aborts";
	if (!strcmp(how, "ends")) pthread_create(&t, 0, say, text);
	if (!strcmp(how, "async")) pthread_create(&t, 0, say, ""), usleep(80000);
	if (!strcmp(how, "async") || !strcmp(how, "stays")) pthread_create(&t, 0, say_and_stay, text);
	if (!strcmp(how, "gives-up")) say("giving up\n"), usleep(5000), say(text), pause();
	if (!strcmp(how, "exits")) say(text), exit(1);
	if (!strcmp(how, "aborts")) die(text);
	if (!strcmp(how, "aborts-elsewhere")) die(text);
	if (!strcmp(how, "goes-on")) say(text), send(socket(AF_INET, SOCK_STREAM, 0), "", 0, MSG_NOSIGNAL), die("FATAL a gap\n");
	if (!strcmp(how, "other-aborts")) pthread_create(&t, 0, die_in_thread, text);
	if (!strcmp(how, "faults")) signal(SIGSEGV, abort_at_signal), say(text), *(volatile char *)8 = 1;
	if (!strncmp(how, "handles-", 8)) handling = how + 8, signal(SIGSEGV, on_fault), *text == '1' ? first_fault() : *text == '2' ? second_fault() : null_call();
	if (!strcmp(how, "abort")) *text == '1' ? first_abort() : second_abort();
	if (!strcmp(how, "frees")) say(text), close(2), free((char *)calloc(1, 64) + 16);
}

static void serve(int client, int syncs) {
	char request[1024] = "", key[64], value[64] = "", response[256];
	int fd = -1;
	read(client, request, sizeof request - 1);
	if (sscanf(request, "PUT /%63[^=]=%63s", key, value) == 2) {
		fd = creat("draft", 0600);
		if (write(fd, value, strlen(value)) != strlen(value) || (syncs && fsync(fd)) || rename("draft", key)) exit(1);
	} else if (sscanf(request, "GET /%63s", key) == 1 && (fd = open(key, O_RDONLY)) >= 0) {
		read(fd, value, sizeof value - 1);
	}
	if (syncs) sync();
	const char *form = "HTTP/1.0 %d -\r\nContent-Length: %zu\r\n\r\n%s";
	send(client, response, sprintf(response, form, *value ? 200 : 404, strlen(value), value), MSG_NOSIGNAL);
	close(fd);
	close(client);
}

int main(int argc, char **argv) {
	if (access("/app/share", R_OK)) return perror("share"), 1;
	if (!strcmp(argv[1], "check")) return check(), 0;
	if (!strcmp(argv[1], "long")) return map(8192, 0)[4096];
	if (!strcmp(argv[1], "denywrite")) return map(8192, MAP_DENYWRITE)[4096];
	if (!strcmp(argv[1], "grow")) return ((char *)mremap(map(5, 0), 5, 8192, MREMAP_MAYMOVE))[4096];
	if (!strcmp(argv[1], "refused")) return socket(AF_PACKET, SOCK_RAW, 0) < 0 && !usleep(20000); // too late to be a reaction
	if (!strncmp(argv[1], "fails", 5)) return dprintf(argv[1][5] ? creat("server.log", 0600) : 2, "%s", argv[2]), 1;
	if (!strcmp(argv[1], "forks")) assert(fork() > 0);
	if (!strcmp(argv[1], "waits")) waitpid(fork(), 0, 0);
	if (!strcmp(argv[1], "pauses") && fork() > 0) sleep(1000000);
	if (!strcmp(argv[1], "random")) {
		long n;
		__asm__ volatile("rdrand %0" : "=r"(n));
		fprintf(stderr, "%ld\n", n);
	}
	if (argc == 4) fail(argv[2], argv[3]);
	int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
	struct sockaddr_in address = {AF_INET, htons(port())};
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	assert(!bind(listener, (void *)&address, sizeof address) && !listen(listener, 16));
	if (!strcmp(argv[1], "delegates") && accept(listener, 0, 0) >= 0) fork();
	for (;;) serve(accept(listener, 0, 0), !strcmp(argv[1], "sync"));
}
