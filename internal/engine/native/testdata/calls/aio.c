//go:build cgo

// These parts use the asynchronous I/O of the kernel.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <poll.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include "calls.h"

#define REQUEST(command, ...) (&(struct iocb){.aio_lio_opcode = IOCB_CMD_##command, .aio_fildes = file, __VA_ARGS__})
#define WRITE(text, ...) REQUEST(PWRITE, .aio_buf = (long)text, .aio_nbytes = sizeof text - 1, __VA_ARGS__)
#define READ(...) REQUEST(PREAD, .aio_buf = (long)content, .aio_nbytes = sizeof content - 1, __VA_ARGS__)

static aio_context_t context;
static int file;
static char content[64];
static struct io_event events[8];

static long submitAll(long count, struct iocb **list) { return syscall(SYS_io_submit, context, count, list); }
static long submit(struct iocb *request) { return submitAll(1, &request); }
static long take(long least, long most, struct timespec *timeout) { return syscall(SYS_io_getevents, context, least, most, events, timeout); }

static void begin(void) {
	file = open("file", O_RDWR | O_CREAT, 0600);
	SHOW(syscall(SYS_io_setup, 8, &context));
}

// finish returns the result of a request.
static long finish(struct iocb *request) {
	if (submit(request) != 1 || take(1, 1, 0) != 1) return -1;
	errno = -events[0].res;
	return events[0].res;
}

static void aioTransfers(void) {
	begin();
	struct iocb *first = WRITE("abcdef", .aio_data = 77);
	SHOW(finish(first));
	SHOW(events[0].data == 77 && events[0].obj == (long)first && events[0].res2 == 0);
	SHOW(finish(WRITE("X", .aio_offset = 1, .aio_rw_flags = RWF_DSYNC)));
	SHOW(finish(WRITE("end", .aio_rw_flags = RWF_APPEND | RWF_SYNC)));
	SHOW(finish(WRITE("")));
	SHOW(finish(READ()));
	puts(content);
	struct iovec parts[] = {{content + 4, 2}, {content, 3}};
	SHOW(finish(REQUEST(PWRITEV, .aio_buf = (long)parts, .aio_nbytes = 2, .aio_offset = 9)));
	SHOW(finish(REQUEST(PREADV, .aio_buf = (long)parts, .aio_nbytes = 2, .aio_offset = 10)));
	puts(content);
	SHOW(finish(READ(.aio_offset = 99)));
	SHOW(finish(REQUEST(FSYNC)));
	SHOW(finish(REQUEST(FDSYNC)));
	SHOW(lseek(file, 0, SEEK_CUR));

	// Libraries look for a ring behind the id. Either it has the magic number, or they make the call.
	(void)((volatile unsigned *)context)[4];
}

static void aioRefusals(void) {
	SHOW(syscall(SYS_io_setup, 0, &context));
	SHOW(syscall(SYS_io_setup, 1, 0L));
	SHOW(submit(READ()));
	begin();
	SHOW(syscall(SYS_io_setup, 1, &context));
	SHOW(submitAll(-1, 0));
	SHOW(submitAll(0, 0));
	SHOW(submit(0));
	SHOW(submit(REQUEST(NOOP)));
	SHOW(submit(REQUEST(FSYNC, .aio_offset = 1)));
	SHOW(submit(READ(.aio_fildes = 99)));
	SHOW(submit(READ(.aio_fildes = open("file", O_WRONLY))));
	SHOW(submit(WRITE("a", .aio_fildes = open("file", O_RDONLY))));
	SHOW(submit(WRITE("a", .aio_offset = -1)));
	SHOW(submit(WRITE("a", .aio_reserved2 = 1)));
	SHOW(submit(WRITE("a", .aio_rw_flags = 1 << 30)));
	SHOW(submit(WRITE("a", .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = 99)));
	SHOW(submit(WRITE("a", .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = file)));
	struct iocb *list[] = {WRITE("a"), REQUEST(NOOP), WRITE("b")};
	SHOW(submitAll(3, list));
	SHOW(syscall(SYS_io_cancel, context, list[0], events));
	SHOW(take(2, 1, 0));
	while (submit(READ()) == 1) continue;
	SHOW(submit(READ()));
	SHOW(syscall(SYS_io_destroy, context));
	SHOW(syscall(SYS_io_destroy, context));
}

static void *submitLater(void *request) {
	usleep(5000);
	return (void *)submit(request);
}

static void aioWaits(void) {
	struct timespec moment = {0, 5000000};
	begin();
	SHOW(take(0, 8, 0));
	SHOW(take(1, 8, &moment));
	int counter = eventfd(0, 0);
	SHOW(submit(REQUEST(FSYNC, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = counter)));
	SHOW(poll(&(struct pollfd){counter, POLLIN}, 1, -1));
	eventfd_t count;
	SHOW(eventfd_read(counter, &count) + count);
	SHOW(take(2, 8, &moment));
	pthread_t other;
	pthread_create(&other, 0, submitLater, REQUEST(FDSYNC));
	SHOW(submit(WRITE("a")));
	SHOW(take(2, 8, 0));
	pthread_join(other, 0);
	SHOW(submit(REQUEST(FSYNC)));
	SHOW(close(file));
	SHOW(syscall(SYS_io_destroy, context));
}

static void aioPoll(void) {
	begin();
	submit(REQUEST(POLL, .aio_buf = POLLIN));
}

// aioBatch makes three writes and three syncs in one call. It prints the results and the file.
static void aioBatch(void) {
	begin();
	struct iocb *list[] = {
		WRITE("a", .aio_rw_flags = RWF_APPEND),
		WRITE("b", .aio_rw_flags = RWF_APPEND | RWF_DSYNC),
		WRITE("c", .aio_fildes = open("file", O_WRONLY | O_APPEND | O_DSYNC)),
		REQUEST(FSYNC),
	};
	submitAll(4, list);
	long count = take(4, 8, 0);
	for (int i = 0; i < count; i++) printf("%lld ", events[i].res);
	finish(READ());
	puts(content);
}

static void syncDirectWrite(int waits) {
	begin();
	submit(WRITE("a", .aio_fildes = open("file", O_WRONLY | O_DIRECT)));
	if (waits) take(1, 1, 0);
	submit(REQUEST(FSYNC));
	take(2 - waits, 2, 0);
}

static void aioSyncsEarly(void) { syncDirectWrite(0); }
static void aioSyncsAfterEvent(void) { syncDirectWrite(1); }

// transferFlags uses the flags of AIO's requests with preadv2 and pwritev2.
static void transferFlags(void) {
	file = open("file", O_RDWR | O_CREAT, 0600);
	struct iovec text[] = {{"ab", 2}, {"c", 1}}, room = {content, sizeof content - 1};
	SHOW(pwritev2(file, text, 2, -1, 0));
	SHOW(pwritev2(file, text, 2, 1, RWF_DSYNC));
	SHOW(pwritev2(file, text, 1, 0, RWF_APPEND | RWF_SYNC));
	SHOW(lseek(file, 0, SEEK_CUR));
	SHOW(preadv2(file, &room, 1, -1, 0));
	puts(content);
	SHOW(pwritev2(file, text, 2, -1, RWF_APPEND));
	SHOW(lseek(file, 0, SEEK_CUR));
	SHOW(fcntl(file, F_GETFL) & (O_APPEND | O_SYNC));
	SHOW(preadv2(file, &room, 1, 0, 0));
	puts(content);
	SHOW(pwritev2(file, text, 2, -2, 0));
	SHOW(preadv2(file, &room, 1, -2, 0));
	SHOW(pwritev2(file, text, 2, 0, 1 << 20));
	int ends[2];
	pipe(ends);
	SHOW(pwritev2(ends[1], text, 2, -1, RWF_DSYNC));
	SHOW(pwritev2(ends[1], text, 2, 0, 0));
	SHOW(preadv2(ends[0], &room, 1, -1, 0));
	SHOW(syncfs(ends[0]));
}

// Each of these writes one page without a sync, and then another one with a sync.
static void writeTwoPages(int flags) {
	begin();
	pwrite(file, "a", 1, 0);
	file = open("file", O_WRONLY | flags);
}

static void syncsByOpen(void) { writeTwoPages(O_DSYNC), pwrite(file, "b", 1, 4096); }
static void syncsByFlag(void) { writeTwoPages(0), pwritev2(file, &(struct iovec){"b", 1}, 1, 4096, RWF_DSYNC); }
static void syncsByAIO(void) { writeTwoPages(0), finish(WRITE("b", .aio_offset = 4096, .aio_rw_flags = RWF_SYNC)); }

extern char **environ;

// strings prints whether each string of the environment follows the one before, and the first one the last argument.
static void strings(const char *lastArgument) {
	const char *end = lastArgument + strlen(lastArgument) + 1;
	int gaps = 0;
	for (char **s = environ; *s; s++) {
		gaps += *s != end;
		end = *s + strlen(*s) + 1;
	}
	SHOW(gaps);
}

void runAIO(const char *name) {
	if (!strcmp(name, "strings")) strings(name);
	PART(transferFlags) PART(syncsByOpen) PART(syncsByFlag) PART(syncsByAIO)
	PART(aioTransfers) PART(aioRefusals) PART(aioWaits) PART(aioPoll) PART(aioBatch) PART(aioSyncsEarly) PART(aioSyncsAfterEvent)
}
