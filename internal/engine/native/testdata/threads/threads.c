#define _GNU_SOURCE
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <fenv.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define NAMED static __attribute__((noinline, optimize("no-optimize-sibling-calls")))

static pthread_mutex_t a = PTHREAD_MUTEX_INITIALIZER, b = PTHREAD_MUTEX_INITIALIZER;
static pthread_rwlock_t rw = PTHREAD_RWLOCK_INITIALIZER;
static pthread_spinlock_t spinning;
static volatile int counter;

NAMED void both(void *f(void *), void *g(void *)) {
	pthread_t x, y;
	pthread_create(&x, 0, f, (void *)0);
	pthread_create(&y, 0, g, (void *)1);
	pthread_join(x, 0);
	pthread_join(y, 0);
}

NAMED void *add(void *p) {
	pthread_mutex_lock(&a); int n = counter; pthread_mutex_unlock(&a);
	pthread_mutex_lock(&a); counter = n + 1; pthread_mutex_unlock(&a);
	return p;
}

NAMED void *forward(void *p) { pthread_mutex_lock(&b); usleep(9000); pthread_rwlock_rdlock(&rw); return p; }
NAMED void *backward(void *p) { pthread_rwlock_wrlock(&rw); usleep(9000); pthread_mutex_lock(&b); return p; }

NAMED void flush(int fd) { fsync(fd); }
NAMED void save_vote(int fd) { write(fd, "v", 1); flush(fd); }
NAMED void save_entry(int fd) { write(fd, "e", 1); flush(fd); }

NAMED void *keep(void *p) {
	assert(fegetround() == FE_TOWARDZERO); // of the parent
	int mode = p ? FE_UPWARD : FE_DOWNWARD;
	fesetround(mode);
	if (p) feraiseexcept(FE_OVERFLOW);
	unsigned mxcsr = __builtin_ia32_stmxcsr();
	long in[4] = {1, 2, 3, mode}, out[4], call = SYS_nanosleep;
	struct timespec pause = {0, 9000000};
	__asm__ volatile("vmovdqu %2, %%ymm7; syscall; vmovdqu %%ymm7, %0"
		: "=m"(out), "+a"(call) : "m"(in), "D"(&pause), "S"(0) : "rcx", "r11", "xmm7", "memory");
	add(p);
	assert(!memcmp(in, out, sizeof in));
	assert(fegetround() == mode && __builtin_ia32_stmxcsr() == mxcsr && !fetestexcept(FE_OVERFLOW) == !p);
	return p;
}

NAMED void *count(void *p) {
	pthread_spin_lock(&spinning);
	for (; counter < 6; counter++) usleep(5000);
	pthread_spin_unlock(&spinning);
	return p;
}

NAMED void *spin(void *p) {
	struct timespec ts;
	struct timeval tv;
	while (counter < 1) sched_yield();
	while (counter < 2) clock_gettime(CLOCK_MONOTONIC, &ts);
	while (counter < 3) gettimeofday(&tv, 0);
	while (counter < 4) time(0);
	while (counter < 5) { pthread_mutex_lock(&a); pthread_mutex_unlock(&a); }
	pthread_spin_lock(&spinning);
	while (clock() < 100) {}
	assert(time(0) == tv.tv_sec && clock_gettime(CLOCK_BOOTTIME, &ts) == 0);
	return p;
}

NAMED void ring(int signal) { counter = signal; }
NAMED void await_alarm(void) {
	signal(SIGALRM, ring), ualarm(3000, 0);
	while (!counter) { pthread_mutex_lock(&a); pthread_mutex_unlock(&a); }
}

NAMED void publish(int fd) {
	fallocate(fd, 0, 0, 9), msync(mmap(0, 9, PROT_WRITE, MAP_SHARED, fd, 0), 9, MS_SYNC), sync_file_range(fd, 0, 0, 0);
	link("a", "b"), renameat2(AT_FDCWD, "b", AT_FDCWD, "c", RENAME_NOREPLACE), truncate("c", 1), syncfs(fd), sync();
}

NAMED void unlock(int signal) { if (++counter == 2) pthread_spin_unlock(&spinning); else ualarm(3000, 0); }
NAMED void await_handler(void) {
	signal(SIGALRM, unlock), ualarm(3000, 0);
	pthread_spin_init(&spinning, 0), pthread_spin_lock(&spinning), pthread_spin_lock(&spinning);
}

enum { PAGE = 4096, GIB = 1 << 30, ANONYMOUS = MAP_PRIVATE | MAP_ANONYMOUS };

// It returns one bit for each page that an earlier run has left.
NAMED void sync_part(int fd, int syncs_rest) {
	ftruncate(fd, 9 * PAGE), sync();
	char *p = mmap(0, 4 * PAGE, PROT_WRITE, MAP_SHARED, fd, 2 * PAGE);
	for (int i = 0; i < 4; i++) counter |= p[i * PAGE + 9] << i, p[i * PAGE + 9] = 1;
	assert(msync(p + 1, 1, MS_SYNC) < 0 && errno == EINVAL && !msync(p, 0, MS_SYNC));
	assert(!msync(mmap(0, 9 * PAGE, PROT_READ, MAP_PRIVATE, fd, 0), 9 * PAGE, MS_SYNC));
	assert(!msync(p + PAGE, PAGE + 1, MS_SYNC));
	if (syncs_rest) sync();
}

NAMED void *rest(void *p) { sleep(1); return p; }
NAMED void protect(int frees) {
	pthread_t t;
	for (int i = 0; frees && i < 300; i++) assert(!pthread_create(&t, 0, rest, 0));
	for (int i = 0; i < 4; i++) {
		char *p = mmap(0, GIB, i % 2 ? PROT_READ : PROT_NONE, ANONYMOUS, -1, 0);
		assert(!mprotect(p + PAGE, GIB / 2, PROT_WRITE) && !mprotect(p, GIB, PROT_WRITE));
		if (frees) i < 2 ? munmap(p, GIB) : mprotect(p, GIB, PROT_NONE);
	}
}

NAMED char *claim(char *p) { return mmap(p, PAGE, PROT_WRITE, ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0); }
NAMED void claim_twice(char *p) { assert(!munmap(p, PAGE) && claim(p) == p && claim(p) == MAP_FAILED && errno == EEXIST); }
NAMED void claim_all(void) {
	claim_twice(mmap(0, PAGE, PROT_NONE, ANONYMOUS, -1, 0)), claim_twice((char *)GIB);
	assert(claim((char *)(0x7fL << 40)) == MAP_FAILED && errno == ENOMEM);
}

NAMED void destroy(void *p) { counter++; }
NAMED void set_local(void) { pthread_key_t key; pthread_key_create(&key, destroy), pthread_setspecific(key, &a); }

NAMED void crash(void) { *(volatile int *)8 = 1; }
NAMED void lack(void) { syscall(SYS_kexec_load); }

// ask sleeps as long as a device says, until it has work. The other thread needs its lock.
NAMED void *ask(void *p) {
	int device = open("/dev/work", O_RDWR);
	for (double ms;; usleep(1000 * ms)) {
		char reply[32] = {0};
		pthread_mutex_lock(&a), write(device, "next", 4), read(device, reply, sizeof reply - 1), pthread_mutex_unlock(&a);
		if (sscanf(reply, "%lfms", &ms) != 1) return p;
	}
}
NAMED void *add_later(void *p) { usleep(20500); return add(p); }

void inGo(void);

int run(char *name) {
	if (!strcmp(name, "add")) both(add, add);
	if (!strcmp(name, "deadlock")) both(forward, backward);
	if (!strcmp(name, "save")) { int fd = creat("log", 0600); save_vote(fd); save_entry(fd); }
	if (!strcmp(name, "keep")) { fesetround(FE_TOWARDZERO); both(keep, keep); }
	if (!strcmp(name, "spin")) { pthread_spin_init(&spinning, 0); both(count, spin); }
	if (!strcmp(name, "alarm")) await_alarm();
	if (!strcmp(name, "publish")) publish(open("a", O_RDWR | O_CREAT, 0600));
	if (!strcmp(name, "handler")) await_handler();
	if (!strncmp(name, "msync", 5)) sync_part(open("a", O_RDWR | O_CREAT, 0600), name[5]);
	if (!strncmp(name, "protect", 7)) protect(name[7]);
	if (!strcmp(name, "claim")) claim_all();
	if (!strcmp(name, "local")) set_local();
	if (!strcmp(name, "ask")) ask(0);
	if (!strcmp(name, "ask and add")) both(ask, add_later);
	if (!strcmp(name, "crash")) crash();
	if (!strcmp(name, "lack")) lack();
#ifdef WITH_GO
	if (!strcmp(name, "callback")) inGo();
#endif
	return counter;
}

#ifndef WITH_GO
int main(int n, char **args) { return run(args[1]); }
#endif
