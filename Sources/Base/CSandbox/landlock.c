#define _GNU_SOURCE
#include "landlock.h"

#include <stdint.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

// Declared here, as headers of the kernel have them only in part: https://docs.kernel.org/userspace-api/landlock.html. Numbers of newer system calls
// are the same on all processors.
enum { create_ruleset = 444, add_rule = 445, restrict_self = 446, ask_version = 1, path_beneath = 1 };
struct ruleset {
    uint64_t files, network, scopes;
};

// How many kinds of access to files each version knows, beginning with version 1.
static const int file_rights[] = {13, 14, 15, 15, 16};
enum { known_versions = sizeof file_rights / sizeof *file_rights, network_since = 4, scopes_since = 6 };

// A service's filter may answer a system call that it does not know by ending the process. A child finds that out.
static int is_deadly(void) {
    pid_t child = fork();
    if (child == 0) {
        syscall(create_ruleset, NULL, 0, ask_version);
        syscall(restrict_self, -1, 0);
        _exit(0);
    }
    int result = 1;
    return child < 0 || waitpid(child, &result, 0) != child || result != 0;
}

int starling_landlock_refuse_all(int is_filtered) {
    return !(is_filtered && is_deadly()) && starling_landlock_allow_only(NULL, 0);
}

int starling_landlock_allow_only(const struct landlock_rule *rules, int count) {
    long version = syscall(create_ruleset, NULL, 0, ask_version);
    if (version < 1) return 0;
    int rights = file_rights[(version < known_versions ? version : known_versions) - 1];
    struct ruleset all = {
        .files = (1u << rights) - 1,
        .network = version >= network_since ? 3 : 0,
        .scopes = version >= scopes_since ? 3 : 0,
    };
    // A set without rules allows nothing.
    long set = syscall(create_ruleset, &all, sizeof all, 0);
    if (set < 0) return 0;
    long result = 0;
    for (int i = 0; i < count && result == 0; i++)
        if (rules[i].file >= 0) result = syscall(add_rule, set, path_beneath, &rules[i], 0);
    if (result == 0) result = syscall(restrict_self, set, 0);
    close((int)set);
    return result == 0;
}
