#ifndef CSANDBOX_H
#define CSANDBOX_H

/// What holds a process that is in the sandbox, as bits.
enum {
    /// seccomp: the process can make only the system calls that `sandbox.c` lists.
    starling_sandbox_calls = 1,
    /// Landlock: the process can open no file, reach no TCP port and signal no other process.
    starling_sandbox_files = 2,
};

/// Takes from this process, for good, everything but its memory, its threads and what it writes to its standard output and errors. Libraries have to
/// be loaded before, and no second thread may run yet.
///
/// A system call that is not allowed ends the process with the status `starling_sandbox_status`, after a line `forbidden NUMBER` on standard output.
///
/// - Returns: what the kernel offers of the above; in any case the process can open no file and no socket any more, and gains no rights by
///   starting a program.
int starling_sandbox_enter(void);

/// Replaces this process by a program that can open only system libraries, its standard input for reading, and its standard output. Both must be
/// files. It can start no process, has no network, and ends with the thread that started this process.
///
/// - Parameter arguments: the program's path and its arguments, followed by NULL.
///
/// This returns only if the kernel lacks Landlock or seccomp, or the program cannot be started. `errno` then has the reason.
void starling_sandbox_run(char *const *arguments);

/// Gives this thread only the processor time that no other wants. Unlike with `nice`, a thread that wakes up gets the processor at once.
void starling_use_idle_time(void);

/// The exit status after a forbidden system call: as a shell says that SIGSYS ended a program.
enum { starling_sandbox_status = 159 };

/// The name of a system call of this processor's kernel; NULL for those that nobody expects of a decoder.
const char *starling_call_name(int number);

#endif
