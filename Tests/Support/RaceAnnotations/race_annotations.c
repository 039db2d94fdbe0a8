// Tells the thread sanitizer about Swift's `Mutex` and continuations. script/sanitize links this file with `--wrap`.
//
// A free mutex is locked and unlocked by inlined atomic operations, which the sanitizer sees. A contended one changes hands inside
// libswiftSynchronization and the kernel, which it does not see. These wrappers report that handover at the address of the same atomic.

#include <stdint.h>

// From the sanitizer's public interface (sanitizer/tsan_interface.h).
void __tsan_acquire(void *address);
void __tsan_release(void *address);

#define SWIFT_METHOD __attribute__((swiftcall))
#define SELF __attribute__((swift_context))
#define LOCK_SLOW "$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF"
#define UNLOCK_SLOW "$s15Synchronization12_MutexHandleV11_unlockSlowyyF"

SWIFT_METHOD void real_lock(uint32_t thread, void *SELF mutex) __asm__("__real_" LOCK_SLOW);
SWIFT_METHOD void real_unlock(void *SELF mutex) __asm__("__real_" UNLOCK_SLOW);
SWIFT_METHOD void annotated_lock(uint32_t thread, void *SELF mutex) __asm__("__wrap_" LOCK_SLOW);
SWIFT_METHOD void annotated_unlock(void *SELF mutex) __asm__("__wrap_" UNLOCK_SLOW);

SWIFT_METHOD void annotated_lock(uint32_t thread, void *SELF mutex) {
    real_lock(thread, mutex);
    __tsan_acquire(mutex);
}

SWIFT_METHOD void annotated_unlock(void *SELF mutex) {
    __tsan_release(mutex);
    real_unlock(mutex);
}

// Swift reports the resumption of a continuation at the address of its task. But a task that was resumed before it could suspend never takes that
// report. After each `await`, a task first frees the callee's frame, so this wrapper takes the report there.
SWIFT_METHOD void *swift_task_getCurrent(void);
SWIFT_METHOD void __real_swift_task_dealloc(void *frame);

SWIFT_METHOD void __wrap_swift_task_dealloc(void *frame) {
    void *task = swift_task_getCurrent();
    if (task) __tsan_acquire(task);
    __real_swift_task_dealloc(frame);
}
