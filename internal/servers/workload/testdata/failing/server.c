// This server fails as its argument says. It writes an exception in several turns, as Java does.
#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int main(int count, char **args) {
	const char *mode = args[1];
	if (!strcmp(mode, "assert")) assert(count == 0);
	if (!strcmp(mode, "null")) return *args[count];
	fputs(strcmp(mode, "logged") ? "Exception in thread \"t\" " : "ERROR a request failed\n", stderr);
	fputs("db.Wrapper\n\tat db.Main.run(Main.java:1)\n", stderr);
	usleep(20000);
	fprintf(stderr, "Caused by: db.Gap: %s\n\tat db.Log.load(Log.java:1)\n", mode);
	usleep(300000);
	while (strcmp(mode, "main")) sleep(1);
	return 1;
}
