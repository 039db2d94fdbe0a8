#ifndef STARLING_LANDLOCK_H
#define STARLING_LANDLOCK_H

/// Refuses this process all that Landlock can refuse: files, TCP ports, other processes.
/// - is_filtered: whether somebody limits its system calls already.
/// - Returns: 1; 0 if the kernel has no Landlock, or a filter of system calls forbids it.
int starling_landlock_refuse_all(int is_filtered);

enum { landlock_execute = 1, landlock_write = 2, landlock_read = 4 };

// Rights to an open file, or to all files below an open folder. The kernel defines this layout.
struct __attribute__((packed)) landlock_rule {
    unsigned long long rights;
    int file;
};

// Refuses everything but these rules, of which those with a negative descriptor are skipped. Returns whether that worked.
int starling_landlock_allow_only(const struct landlock_rule *rules, int count);

#endif
