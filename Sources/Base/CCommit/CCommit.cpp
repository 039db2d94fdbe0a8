// In a checkout git's own log tells the commit. Each commit rebuilds this file and the modules that depend on it, so only the program may.
#include "CCommit.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

namespace {

#if __has_embed("../../../.git/logs/HEAD")
constexpr char log[] = {
#embed "../../../.git/logs/HEAD" suffix(, 0) if_empty('-', 0)
};
#else
// `git archive` fills it in.
constexpr char log[] = "- $Format:%H$ \n";
#endif

/// What the last line has in its second place.
struct Commit {
    char id[65] = {};

    constexpr Commit() {
        long start = sizeof log - 2;
        while (start > 0 && log[start - 1] != '\n') start--;
        while (log[start] && log[start] != ' ') start++;
        if (!log[start] || log[start + 1] == '$') return;
        for (long i = 0; i < 64 && log[start + 1 + i] > ' '; i++) id[i] = log[start + 1 + i];
    }
};

constexpr Commit commit;

}  // namespace

const char *starling_commit(void) { return commit.id; }
