//go:build cgo

// These parts fork a helper that waits at a socket. All but the first then need the helper.
#define _GNU_SOURCE
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "calls.h"

static int pair[2], fromChild[2];
static char byte;

static pid_t startHelper(void) {
	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	pipe(fromChild);
	pid_t child = fork();
	if (child == 0) {
		close(pair[0]);
		_exit(read(pair[1], &byte, 1));
	}
	close(pair[1]);
	close(fromChild[1]);
	return child;
}

static void forkIdles(void) {
	SHOW(wait(0));
	SHOW(kill(startHelper(), 0));
	SHOW(recv(pair[0], &byte, 1, MSG_DONTWAIT));
	SHOW(poll(&(struct pollfd){fromChild[0], POLLIN}, 1, 5));
	SHOW(close(pair[0]));
	int later[2];
	pipe(later);
	close(later[1]);
	SHOW(read(later[0], &byte, 1));
}

static void forkWaits(void) { waitpid(startHelper(), 0, 0); }
static void forkPolls(void) { waitid(P_PID, startHelper(), &(siginfo_t){}, WEXITED | WNOHANG); }
static void forkKills(void) { kill(startHelper(), SIGTERM); }
static void forkSpawns(void) { system("true"); }

static void forkReads(void) {
	startHelper();
	read(fromChild[0], &byte, 1);
}

static void forkWrites(void) {
	startHelper();
	write(pair[0], &byte, 1);
}

void runFork(const char *name) {
	PART(forkIdles) PART(forkWaits) PART(forkPolls) PART(forkKills) PART(forkSpawns) PART(forkReads) PART(forkWrites)
}
