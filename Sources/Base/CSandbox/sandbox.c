#define _GNU_SOURCE
#include "CSandbox.h"

#include <errno.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "filter.h"
#include "landlock.h"

// With the first thread glibc sets how it handles this signal, by which it changes users in all threads.
enum { first_thread_signal = 33 };

static int limit_calls(void) {
    struct sock_filter steps[] = {
        LOAD(arch),
        JUMP(BPF_JEQ, architecture, 1, 0),
        RETURN(SECCOMP_RET_KILL_PROCESS),
        LOAD(nr),
        // Threads of libvips wait for one another. Most calls are this one, so it comes first.
        ALLOW(futex),
        // Memory, of which nothing that was written can be run.
        ALLOW_WITHOUT(mmap, 2, PROT_EXEC),
        ALLOW_WITHOUT(mprotect, 2, PROT_EXEC),
        ALLOW(munmap),
        ALLOW(mremap),
        ALLOW(madvise),
        ALLOW(brk),
        // libvips computes in threads of its own, however few it is told to use. The filter cannot see the flags of clone3, without which glibc
        // takes clone.
        ALLOW_IF_EQUAL(clone, 0, thread_flags),
        JUMP(BPF_JEQ, SYS_clone3, 0, 1),
        RETURN(SECCOMP_RET_ERRNO | ENOSYS),
        ALLOW_IF_EQUAL(rt_sigaction, 0, first_thread_signal),
        ALLOW(set_robust_list),
        ALLOW(rseq),
        ALLOW(rt_sigprocmask),
        ALLOW_IF_EQUAL(prctl, 0, PR_SET_NAME),
        ALLOW(sched_getaffinity),
        ALLOW(sched_yield),
        // glibc sorts in less memory if the machine has little.
        ALLOW(sysinfo),
        // Time where the kernel must be asked for it, waits that go on after the process was stopped, and random numbers for hash tables.
        ALLOW(clock_gettime),
        ALLOW(restart_syscall),
        ALLOW(getrandom),
        // The result.
        ALLOW(write),
        // The end, also by abort(), which signals the own process.
        ALLOW(exit),
        ALLOW(exit_group),
        ALLOW(getpid),
        ALLOW(gettid),
        ALLOW_IF_EQUAL(tgkill, 0, (unsigned)getpid()),
        RETURN(SECCOMP_RET_TRAP),
    };
    struct sock_fprog program = {.len = sizeof steps / sizeof *steps, .filter = steps};
    // Not by the call seccomp, which some services may not make: systemd would end the process.
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

// Runs in place of a forbidden system call.
static void report(int signal, siginfo_t *info, void *context) {
    (void)signal, (void)context;
    char line[] = "\nforbidden      \n", *digit = line + sizeof line - 3;
    for (int rest = info->si_syscall; rest > 0 && *digit == ' '; rest /= 10) *digit-- = (char)('0' + rest % 10);
    if (write(STDOUT_FILENO, line, sizeof line - 1) < 0) {}
    _exit(starling_sandbox_status);
}

// What the kernel says of this process, such as how many threads it has; -1 if that cannot be read.
static int state(const char *format) {
    FILE *status = fopen("/proc/self/status", "re");
    char line[256];
    int number = -1;
    while (status && number < 0 && fgets(line, sizeof line, status)) sscanf(line, format, &number);
    if (status) fclose(status);
    return number;
}

int starling_sandbox_enter(void) {
    // A filter holds only the thread that sets it, and those which that one starts.
    if (state("Threads: %d") != 1) return 0;
    int is_filtered = state("Seccomp: %d") != 0;
    // With a heap for each thread glibc opens a file in /proc before it gives memory back.
    mallopt(M_ARENA_MAX, 1);
    // Colour profiles have dates, for which glibc reads the time zone once.
    tzset();
    struct sigaction action = {.sa_sigaction = report, .sa_flags = SA_SIGINFO};
    sigaction(SIGSYS, &action, NULL);
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    closefrom(STDERR_FILENO + 1);
    int files = starling_landlock_refuse_all(is_filtered) ? starling_sandbox_files : 0;
    // Also where the kernel offers nothing else: no file or socket can be opened.
    struct rlimit none = {0, 0};
    setrlimit(RLIMIT_NOFILE, &none);
    return files | (limit_calls() ? starling_sandbox_calls : 0);
}
