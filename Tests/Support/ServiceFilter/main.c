// service-filter kill|refuse|none PROGRAM...: runs a program as services do that limit its system calls. Those of Landlock end it, or are refused;
// with "none" they are refused, and it cannot limit itself by seccomp either.
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { first_of_landlock = 444, last_of_landlock = 446, no_call = 0xffff };

int main(int count, char **words) {
    if (count < 3) return 2;
    unsigned refusal = SECCOMP_RET_ERRNO | EPERM;
    unsigned landlock = strcmp(words[1], "kill") == 0 ? SECCOMP_RET_KILL_PROCESS : refusal;
    unsigned seccomp = strcmp(words[1], "none") == 0 ? SYS_prctl : no_call;
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, first_of_landlock, 0, 2),
        BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, last_of_landlock, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, landlock),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, seccomp, 0, 3),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[0])),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PR_SET_SECCOMP, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, refusal),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog program = {.len = sizeof steps / sizeof *steps, .filter = steps};
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0) return 3;
    execv(words[2], words + 2);
    return 4;
}
