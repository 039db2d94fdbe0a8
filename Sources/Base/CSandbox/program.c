// The sandbox for another program, such as ffmpeg. Unlike that of sandbox.c, it lets the program load its libraries.
#define _GNU_SOURCE
#include "CSandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "filter.h"
#include "landlock.h"

static int place(const char *path) { return open(path, O_PATH | O_CLOEXEC); }

static int limit_files(const char *program) {
    enum { load = landlock_read | landlock_execute };
    struct landlock_rule rules[] = {
        {landlock_read, STDIN_FILENO},
        {landlock_read | landlock_write, STDOUT_FILENO},
        {landlock_read, place("/etc/ld.so.cache")},
        {load, place(program)},
        {load, place("/lib")},
        {load, place("/lib64")},
        {load, place("/usr/lib")},
        {load, place("/usr/lib64")},
        {load, place("/usr/local/lib")},
    };
    return starling_landlock_allow_only(rules, sizeof rules / sizeof *rules);
}

static int limit_calls(void) {
    struct sock_filter steps[] = {
        LOAD(arch), JUMP(BPF_JEQ, architecture, 1, 0), RETURN(SECCOMP_RET_KILL_PROCESS), LOAD(nr),
        // Threads.
        ALLOW(futex), ALLOW_IF_EQUAL(clone, 0, thread_flags), ALLOW(set_robust_list), ALLOW(rseq), ALLOW(set_tid_address),
        ALLOW(sched_getaffinity), ALLOW(sched_yield),
        // Landlock decides which files can be opened or run. Before Linux 6.2, it does not prevent truncating them.
        ALLOW(execve), ALLOW_WITHOUT(openat, 2, O_TRUNC),
        ALLOW(read), ALLOW(pread64), ALLOW(write), ALLOW(writev), ALLOW(lseek), ALLOW(close), ALLOW(fstat), ALLOW(newfstatat),
        // Memory.
        ALLOW(mmap), ALLOW(mprotect), ALLOW(munmap), ALLOW(mremap), ALLOW(madvise), ALLOW(brk),
#ifdef SYS_arch_prctl
        ALLOW(arch_prctl),
#endif
        // Time, random numbers and facts about the process.
        ALLOW(clock_gettime), ALLOW(clock_nanosleep), ALLOW(restart_syscall), ALLOW(getrandom), ALLOW(getrusage), ALLOW(sysinfo),
        ALLOW(uname), ALLOW(getpid), ALLOW(gettid), ALLOW(getuid), ALLOW(geteuid), ALLOW(getgid), ALLOW(getegid),
        // Signals, and the end.
        ALLOW(rt_sigaction), ALLOW(rt_sigprocmask), ALLOW(rt_sigreturn), ALLOW_IF_EQUAL(tgkill, 0, (unsigned)getpid()),
        ALLOW(exit), ALLOW(exit_group),
        // ffmpeg has some 200 libraries, which probe the system when they are loaded. They accept a refusal.
        RETURN(SECCOMP_RET_ERRNO | ENOSYS),
    };
    struct sock_fprog filter = {.len = sizeof steps / sizeof *steps, .filter = steps};
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

void starling_use_idle_time(void) { sched_setscheduler(0, SCHED_IDLE, &(struct sched_param){0}); }

void starling_sandbox_run(char *const *arguments) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    // Only this thread is restricted, but execve ends all others.
    char *const environment[] = {"MALLOC_ARENA_MAX=2", NULL};
    if (limit_files(arguments[0]) && limit_calls()) execve(arguments[0], arguments, environment);
}
