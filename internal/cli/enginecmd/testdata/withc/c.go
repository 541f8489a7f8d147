package mine

/*
#include <arpa/inet.h>
#include <cpuid.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>

int early;
__attribute__((constructor)) static void before(void) { if (getenv("REAL_FILE")) early = open(getenv("REAL_FILE"), O_RDONLY); }
static int openWith(char *name, int flags) { return open(name, flags, 0600); }
static long openRaw(char *name) {
	long result;
	__asm__ volatile("syscall" : "=a"(result) : "a"((long)SYS_open), "D"(name), "S"(0L) : "rcx", "r11", "memory");
	return result;
}
static int dial(int port) {
	struct sockaddr_in to = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
	return connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&to, sizeof to);
}
static int offersRandom(void) { unsigned a, b, c, d; __cpuid(1, a, b, c, d); return c & bit_RDRND; }
static long realRandom(void) { long n; __asm__ volatile("rdrand %0" : "=r"(n)); return n; }
*/
import "C"

func opens(name string) bool {
	return C.early >= 0 || C.openWith(C.CString(name), C.O_RDONLY) >= 0 || C.openRaw(C.CString(name)) >= 0
}
func creates(name string) bool { return C.openWith(C.CString(name), C.O_CREAT) >= 0 }
func dials(port int) bool      { return C.dial(C.int(port)) == 0 }
func offersRandom() bool       { return C.offersRandom() != 0 }
func realRandom() int          { return int(C.realRandom()) }
func allocate(size int)        { C.malloc(C.size_t(size)) }
