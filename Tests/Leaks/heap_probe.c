// Tells a test how many bytes a program has allocated. Unlike the resident size, this figure does not hide a small leak in free pages.
//
// HEAP_PROBE names an inherited socket. The test sends a size_t, and gets the allocated bytes as a size_t. The number that it sends is a planted
// leak: from then on, each accepted connection loses a block of that size.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

static int channel;
static atomic_size_t planted_bytes;
/// Keeps the compiler from removing the planted leak.
static void *volatile latest_leak;

/// The server calls this once for each connection.
int uv_tcp_open(void *handle, int descriptor) {
    if (planted_bytes > 0) latest_leak = malloc(planted_bytes);
    int (*next)(void *, int) = dlsym(RTLD_NEXT, "uv_tcp_open");
    return next(handle, descriptor);
}

static void *answer(void *unused) {
    size_t number;
    while (read(channel, &number, sizeof number) == sizeof number) {
        planted_bytes = number;
        // Free pages must not count as resident.
        malloc_trim(0);
        struct mallinfo2 heap = mallinfo2();
        number = heap.uordblks + heap.hblkhd;
        if (write(channel, &number, sizeof number) != sizeof number) break;
    }
    return unused;
}

__attribute__((constructor)) static void start(void) {
    const char *name = getenv("HEAP_PROBE");
    if (!name) return;
    channel = atoi(name);
    fcntl(channel, F_SETFD, FD_CLOEXEC);
    unsetenv("HEAP_PROBE");
    // The program's signals must go to its own threads.
    sigset_t all, former;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &former);
    pthread_t thread;
    if (pthread_create(&thread, NULL, answer, NULL) != 0) abort();
    pthread_sigmask(SIG_SETMASK, &former, NULL);
}
