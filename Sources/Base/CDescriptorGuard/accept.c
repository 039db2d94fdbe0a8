#define _GNU_SOURCE 1

#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

// ZeroMQ's thread also carries the messages of open connections, and each pause delays them.
static const useconds_t pause_microseconds = 2000;

// Replaces glibc's function, for the libraries too.
//
// A port stays readable while its clients cannot be accepted. ZeroMQ then tries again at once, and would use a whole core.
int accept4(int port, __SOCKADDR_ARG address, socklen_t *restrict length, int flags) {
    int descriptor = (int)syscall(SYS_accept4, port, address, length, flags);
    if (descriptor >= 0 || (errno != EMFILE && errno != ENFILE)) return descriptor;
    int reason = errno;
    usleep(pause_microseconds);
    errno = reason;
    return -1;
}
