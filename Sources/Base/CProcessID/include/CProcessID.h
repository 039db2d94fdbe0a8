#ifndef STARLING_CPROCESSID_H
#define STARLING_CPROCESSID_H

#include <unistd.h>

/// The process's id, for which the kernel is asked once. It takes the place of glibc's, which asks each time, for the
/// libraries too: libzmq asks whenever it looks at a mailbox, which was a third of all system calls that a lone write made.
/// See docs/decisions/building.md.
pid_t getpid(void);

#endif
