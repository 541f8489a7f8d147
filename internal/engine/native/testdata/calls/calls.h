#include <errno.h>
#include <stdio.h>
#include <string.h>

static void show(const char *call, long result) { printf("%s = %ld %s\n", call, result, result < 0 ? strerror(errno) : ""); }
#define SHOW(call) show(#call, (call))
#define PART(f) if (!strcmp(name, #f)) f();

void runAIO(const char *name);
void runFork(const char *name);
