// With these macros, glibc's header would define or rename `open` itself.
#undef _FORTIFY_SOURCE
#undef _FILE_OFFSET_BITS
#define _GNU_SOURCE 1

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdarg.h>

// No descriptor has this number, so reading it and closing it fail without harm.
static const int unreadable_descriptor = INT_MAX;

// Replaces glibc's function, for the libraries too.
//
// While work waits for a thread, libdispatch opens /proc/ID/stat of each of its threads once a second, and traps if that fails. It tolerates a
// failed read: then it takes the thread for blocked, and may start another one.
int open(const char *path, int flags, ...) {
    va_list arguments;
    va_start(arguments, flags);
    mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    int descriptor = openat(AT_FDCWD, path, flags, mode);
    if (descriptor >= 0 || (errno != EMFILE && errno != ENFILE)) return descriptor;
    int reason = errno;
    if (flags == (O_RDONLY | O_NONBLOCK) && fnmatch("/proc/[0-9]*/stat", path, FNM_PATHNAME) == 0) return unreadable_descriptor;
    errno = reason;
    return -1;
}
