// The parts of which seccomp filters are made.
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stddef.h>
#include <sys/syscall.h>

#if defined(__x86_64__)
enum { architecture = AUDIT_ARCH_X86_64 };
#elif defined(__aarch64__)
enum { architecture = AUDIT_ARCH_AARCH64 };
#else
#error "The sandbox knows the system calls of x86_64 and aarch64 only."
#endif

// Loads the low half of a number: both processors put it first.
#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
#define JUMP(test, value, if_true, if_false) BPF_JUMP(BPF_JMP | (test) | BPF_K, value, if_true, if_false)
#define ALLOW(name) JUMP(BPF_JEQ, SYS_##name, 0, 1), RETURN(SECCOMP_RET_ALLOW)
// Allowed if an argument is `value`. The steps end with an answer in any case.
#define ALLOW_IF_EQUAL(name, argument, value) \
    JUMP(BPF_JEQ, SYS_##name, 0, 4), LOAD(args[argument]), JUMP(BPF_JEQ, value, 0, 1), RETURN(SECCOMP_RET_ALLOW), \
        RETURN(SECCOMP_RET_TRAP)
// Allowed if an argument has none of these bits.
#define ALLOW_WITHOUT(name, argument, bits) \
    JUMP(BPF_JEQ, SYS_##name, 0, 4), LOAD(args[argument]), JUMP(BPF_JSET, bits, 1, 0), RETURN(SECCOMP_RET_ALLOW), \
        RETURN(SECCOMP_RET_TRAP)

// As glibc starts a thread. A process, or a thread in a namespace of its own, has other flags.
enum {
    thread_flags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS
        | CLONE_PARENT_SETTID | CLONE_CHILD_CLEARTID,
};
