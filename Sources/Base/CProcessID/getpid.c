#include "CProcessID.h"

#include <pthread.h>
#include <stdatomic.h>
#include <sys/syscall.h>

/// 0: not asked yet.
static _Atomic pid_t known;

/// A child made by fork has an id of its own.
static void forget(void) { atomic_store_explicit(&known, 0, memory_order_relaxed); }

__attribute__((constructor)) static void forget_in_children(void) { pthread_atfork(0, 0, forget); }

pid_t getpid(void) {
    pid_t id = atomic_load_explicit(&known, memory_order_relaxed);
    if (id == 0) {
        id = (pid_t)syscall(SYS_getpid);
        atomic_store_explicit(&known, id, memory_order_relaxed);
    }
    return id;
}
