// This server lets a child write its snapshot before each response. Its argument is a mode.
#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <unistd.h>

static char values[8][32], *mode;

static int is(const char *name) { return !strcmp(mode, name); }

int save(void) {
	int f = open("new", O_WRONLY | O_CREAT | O_TRUNC, 0600), folder = open(".", O_RDONLY);
	dprintf(1, "saving\n");
	while (is("spins")) getppid();
	if (is("silent")) close(2);
	if (is("faults") || is("silent") || is("both") && getpid() % 2 == 0) *(volatile char *)8 = 1;
	if (is("aborts")) dprintf(2, "error: no room\n"), usleep(1000);
	if (is("aborts") || is("both")) abort();
	usleep(1000), usleep(1000), usleep(1000), usleep(1000);
	return write(f, values, sizeof values) != sizeof values || fsync(f) || rename("new", "snapshot") || !is("lazy") && fsync(folder);
}

static int listener, helper, lostChild;

static void store(void) {
	while (is("locks") && access("new", F_OK) == 0) sleep(1); // it takes that file for a sign that a child is at work
	int status, child = fork();
	if (child == 0) _exit(save());
	if (is("aborts")) usleep(500), dprintf(2, "error: of the parent\n");
	waitpid(child, &status, 0);
	if (status != 0 && is("careful")) exit(8);
	if (status != 0 && is("closes")) close(listener);
	if (status != 0 && (is("late") || is("closes") || is("reaps"))) {
		usleep(600000);
		if (helper) kill(helper, SIGKILL), wait(0);
		exit(8);
	}
	if (lostChild && is("goes-on")) kill(helper, SIGKILL), wait(0), exit(8);
	lostChild = status != 0;
	if (status != 0 && is("fragile")) abort();
}

// claim refuses to start if the file has the id of a living process, even its own.
static void claim(void) {
	int id = 0, f = open("pid", O_RDWR | O_CREAT, 0600);
	if (read(f, &id, sizeof id) > 0 && kill(id, 0) == 0) dprintf(2, "already running\n"), exit(1);
	id = getpid(), pwrite(f, &id, sizeof id, 0), sync();
}

// try names the files that it can write.
static void try(void) {
	char paths[] = "/a /etc/a /etc/hosts /run/a /var/lib/a /var/log/a /root/a /data/a /tmp/a /var/tmp/a /dev/shm/a /var/lib/db/a /etc/db.conf";
	dprintf(1, "writes");
	for (char *p = strtok(paths, " "); p; p = strtok(0, " "))
		if (open(p, O_WRONLY | O_CREAT, 0600) >= 0) dprintf(1, " %s", p);
	dprintf(1, ".\n");
}

int main(int count, char **arguments) {
	struct sockaddr_in a = {.sin_family = AF_INET, .sin_port = htons(8000)};
	int on = 1;
	mode = arguments[1];
	dprintf(1, "%s %d %s %s\n", getpwuid(getuid())->pw_name, getuid(), getenv("HOME"), getenv("USER"));
	for (int i = 0; is("slow") && i < 12000; i++) getppid();
	if (is("locks")) unlink("new");
	if (is("tries")) try();
	if (is("stale")) claim();
	if ((is("reaps") || is("goes-on")) && (helper = fork()) == 0) pause();
	if (is("daemon") && fork() > 0) return 0;
	int s = listener = socket(AF_INET, SOCK_STREAM, 0);
	signal(SIGPIPE, SIG_IGN), setsockopt(s, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	int f = open("snapshot", O_RDONLY);
	if (f >= 0 && read(f, values, sizeof values) < 0 || bind(s, (void *)&a, sizeof a) || listen(s, 16)) return 9;
	dprintf(1, "%s listens\n", getenv("HOSTNAME"));
	int set = epoll_create1(0);
	struct epoll_event event = {EPOLLIN};
	epoll_ctl(set, EPOLL_CTL_ADD, s, &event);
	for (;;) {
		if (is("polls") && epoll_wait(set, &event, 1, -1) < 0) perror("epoll_wait"), exit(1);
		char request[1024] = "", value[32];
		unsigned key;
		int c = accept(s, 0, 0);
		if (read(c, request, sizeof request - 1) <= 0) {
		} else if (sscanf(request, "PUT /k%u/%31s", &key, value) == 2 && key < 8) {
			strcpy(values[key], value);
			store();
			dprintf(c, "HTTP/1.0 200 OK\r\n\r\n");
		} else if (sscanf(request, "GET /k%u", &key) == 1 && key < 8) {
			dprintf(c, "HTTP/1.0 %d X\r\n\r\n%s", *values[key] ? 200 : 404, values[key]);
		}
		close(c);
	}
}
