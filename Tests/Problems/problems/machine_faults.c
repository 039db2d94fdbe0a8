// Preloaded into a server: limits its free disk space, and cuts or slows its links. machine.py changes the shared file MACHINE_FAULTS while
// the server runs. Links are known by the port to which the server has connected, so a fault concerns one direction.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { CUT = -1, PORTS = 1 << 16 };

// machine.py has the same layout.
static const volatile struct {
    // Negative for the real figure.
    int free_mebibytes;
    // By port: the milliseconds that each send takes, or CUT.
    int links[PORTS];
} *faults;

__attribute__((constructor)) static void attach(void) {
    int file = syscall(SYS_openat, AT_FDCWD, getenv("MACHINE_FAULTS"), O_RDONLY);
    void *shared = mmap(NULL, sizeof *faults, PROT_READ, MAP_SHARED, file, 0);
    if (shared == MAP_FAILED) err(1, "cannot open the file that MACHINE_FAULTS names");
    close(file);
    faults = shared;
}

static int limited(int result, struct statvfs *disk) {
    int mebibytes = faults ? faults->free_mebibytes : -1;
    if (result == 0 && mebibytes >= 0) disk->f_bavail = disk->f_bfree = ((fsblkcnt_t)mebibytes << 20) / disk->f_frsize;
    return result;
}

int statvfs(const char *restrict path, struct statvfs *restrict disk) {
    __typeof__(&statvfs) real = dlsym(RTLD_NEXT, "statvfs");
    return limited(real(path, disk), disk);
}

int fstatvfs(int file, struct statvfs *disk) {
    __typeof__(&fstatvfs) real = dlsym(RTLD_NEXT, "fstatvfs");
    return limited(real(file, disk), disk);
}

// The port has the same place in both families.
static int link_to(const struct sockaddr *address) {
    bool is_internet = address->sa_family == AF_INET || address->sa_family == AF_INET6;
    return faults && is_internet ? faults->links[ntohs(((const struct sockaddr_in *)address)->sin_port)] : 0;
}

int connect(int socket, __CONST_SOCKADDR_ARG address, socklen_t length) {
    if (link_to(address.__sockaddr__) != CUT) return syscall(SYS_connect, socket, address.__sockaddr__, length);
    errno = EHOSTUNREACH;
    return -1;
}

ssize_t send(int socket, const void *bytes, size_t count, int flags) {
    struct sockaddr_storage peer;
    socklen_t length = sizeof peer;
    int link = getpeername(socket, (struct sockaddr *)&peer, &length) == 0 ? link_to((struct sockaddr *)&peer) : 0;
    if (link == CUT) shutdown(socket, SHUT_RDWR);
    if (link > 0) usleep(1000 * link);
    return sendto(socket, bytes, count, flags | MSG_NOSIGNAL, NULL, 0);
}
