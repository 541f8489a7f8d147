#include <mutex>
#include <stdexcept>
#include <unistd.h>

static std::mutex locks[2];

extern "C" void lock_both(int first) { locks[first].lock(), usleep(9000), locks[!first].lock(); }
extern "C" void raise_error() { throw std::runtime_error("gap"); }
extern "C" void crash() { *(volatile int *)8 = 1; }
