#ifndef STARLING_LANDLOCK_H
#define STARLING_LANDLOCK_H

/// Refuses this process all that Landlock can refuse: files, TCP ports, other processes.
/// - is_filtered: whether somebody limits its system calls already.
/// - Returns: 1; 0 if the kernel has no Landlock, or a filter of system calls forbids it.
int starling_landlock_refuse_all(int is_filtered);

#endif
