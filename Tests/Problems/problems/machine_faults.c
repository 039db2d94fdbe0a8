// Preloaded into a server: limits its free disk space, cuts or slows its links, closes a port to it, and resolves the site's name.
// machine.py changes the shared file MACHINE_FAULTS while the server runs. Links are known by the port to which the server has connected, so
// a fault concerns one direction.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { CUT = -1, PORTS = 1 << 16, HOSTS = 32, LOOPBACK_NETWORK = 127 << 24 };

// machine.py has the same layout.
static const volatile struct {
    // Negative for the real figure.
    int free_mebibytes;
    // By port: the milliseconds that each send takes, or CUT.
    int links[PORTS];
    // Bit N is set if the site's name has the address 127.0.0.N. One number changes at once, so no answer is half old and half new.
    uint32_t named_hosts;
    // By N: the port of 127.0.0.N that refuses this server's connections, or 0.
    int closed_ports[HOSTS];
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

static bool is_closed(const struct sockaddr_in *address) {
    if (!faults || address->sin_family != AF_INET) return false;
    uint32_t host = ntohl(address->sin_addr.s_addr) - LOOPBACK_NETWORK;
    return host < HOSTS && address->sin_port && faults->closed_ports[host] == ntohs(address->sin_port);
}

int connect(int socket, __CONST_SOCKADDR_ARG address, socklen_t length) {
    bool is_cut = link_to(address.__sockaddr__) == CUT;
    if (!is_cut && !is_closed(address.__sockaddr_in__)) return syscall(SYS_connect, socket, address.__sockaddr__, length);
    errno = is_cut ? EHOSTUNREACH : ECONNREFUSED;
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

// Joins the real results for each numeric address. That works because glibc frees the entries of a list one by one.
int getaddrinfo(const char *restrict name, const char *restrict service, const struct addrinfo *restrict hints, struct addrinfo **restrict found) {
    __typeof__(&getaddrinfo) real = dlsym(RTLD_NEXT, "getaddrinfo");
    if (!faults || !name || strcmp(name, getenv("SITE_NAME")) != 0) return real(name, service, hints, found);
    uint32_t hosts = faults->named_hosts;
    struct addrinfo **end = found;
    *found = NULL;
    for (int host = 0; host < HOSTS; host++) {
        char text[INET_ADDRSTRLEN];
        inet_ntop(AF_INET, &(struct in_addr){htonl(LOOPBACK_NETWORK + host)}, text, sizeof text);
        if (!(hosts >> host & 1) || real(text, service, hints, end) != 0) continue;
        while (*end) end = &(*end)->ai_next;
    }
    return *found ? 0 : EAI_FAIL;
}
