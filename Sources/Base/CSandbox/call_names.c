#define _GNU_SOURCE
#include "CSandbox.h"

#include <stddef.h>
#include <sys/syscall.h>

// What somebody who took over a decoder would want, and what a library may call that was not expected to.
#define NAME(call) [SYS_##call] = #call
static const char *const names[] = {
    // Files.
    NAME(openat), NAME(read), NAME(pread64), NAME(readv), NAME(writev), NAME(pwrite64), NAME(close), NAME(lseek), NAME(fstat),
    NAME(newfstatat), NAME(statx), NAME(statfs), NAME(fstatfs), NAME(faccessat), NAME(getdents64), NAME(readlinkat), NAME(unlinkat),
    NAME(renameat2), NAME(linkat), NAME(symlinkat), NAME(mkdirat), NAME(mknodat), NAME(fchmod), NAME(fchmodat), NAME(fchownat),
    NAME(ftruncate), NAME(fsync), NAME(fcntl), NAME(ioctl), NAME(dup), NAME(dup3), NAME(chdir), NAME(getcwd), NAME(mount),
    NAME(memfd_create), NAME(io_uring_setup),
    // Other machines, and other processes.
    NAME(socket), NAME(socketpair), NAME(connect), NAME(bind), NAME(listen), NAME(accept4), NAME(sendto), NAME(sendmsg), NAME(recvfrom),
    NAME(recvmsg), NAME(getsockname), NAME(getsockopt), NAME(setsockopt), NAME(pipe2), NAME(eventfd2), NAME(epoll_create1), NAME(ppoll),
    NAME(clone), NAME(execve), NAME(execveat), NAME(wait4), NAME(kill), NAME(tkill), NAME(tgkill), NAME(pidfd_open),
    NAME(ptrace), NAME(process_vm_readv), NAME(process_vm_writev), NAME(shmget), NAME(shmat),
    // Rights, memory, signals, time and what a library asks about the machine.
    NAME(setuid), NAME(setgid), NAME(capset), NAME(unshare), NAME(setns), NAME(bpf), NAME(keyctl), NAME(mmap), NAME(mprotect),
    NAME(mlock), NAME(msync), NAME(mbind), NAME(get_mempolicy), NAME(set_mempolicy), NAME(membarrier), NAME(prctl), NAME(prlimit64),
    NAME(getrusage), NAME(uname), NAME(times), NAME(rt_sigaction), NAME(rt_sigreturn), NAME(sigaltstack),
    NAME(sched_setaffinity), NAME(sched_getscheduler), NAME(sched_setscheduler), NAME(getcpu), NAME(clock_getres),
    NAME(clock_nanosleep), NAME(nanosleep), NAME(gettimeofday), NAME(getppid), NAME(getuid), NAME(geteuid), NAME(getgid),
#ifdef __x86_64__
    // Which newer processors do without.
    NAME(open), NAME(creat), NAME(stat), NAME(lstat), NAME(access), NAME(readlink), NAME(unlink), NAME(rename), NAME(mkdir), NAME(poll),
    NAME(select), NAME(pipe), NAME(fork), NAME(vfork), NAME(time), NAME(arch_prctl),
#endif
};

const char *starling_call_name(int number) {
    return number >= 0 && (size_t)number < sizeof names / sizeof *names ? names[number] : NULL;
}
