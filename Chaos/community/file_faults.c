// Preloaded into a server: lists its operations on the files below CHAOS_DIRECTORY in CHAOS_TRACE, and holds, fails or dies at one of them.
// disk.py chooses that operation through the shared file CHAOS_CONTROL, which outlives the process. So a fault can also hit the next start.

#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// disk.py has the same numbers and layout.
enum effect { NONE, HOLD, KILL, FAIL_ONCE, FAIL };
static struct {
    _Atomic int effect;
    // The matching operations until the fault, including the one that it hits.
    _Atomic int remaining;
    // Matches lines of the trace, such as "sync segment-*".
    char pattern[248];
} *control;

static const char *directory;
static int trace;

__attribute__((constructor)) static void attach(void) {
    directory = getenv("CHAOS_DIRECTORY");
    if (!directory) return;
    trace = syscall(SYS_openat, AT_FDCWD, getenv("CHAOS_TRACE"), O_WRONLY | O_APPEND | O_CLOEXEC);
    int file = syscall(SYS_openat, AT_FDCWD, getenv("CHAOS_CONTROL"), O_RDWR);
    void *shared = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (trace < 0 || shared == MAP_FAILED) err(1, "cannot open the files that CHAOS_TRACE and CHAOS_CONTROL name");
    close(file);
    control = shared;
}

// Returns whether the operation must fail. The server is given its directory as an absolute path without links.
static bool intercept(const char *operation, const char *path) {
    if (!control || strncmp(path, directory, strlen(directory)) != 0) return false;
    const char *rest = path + strlen(directory);
    if (*rest && *rest != '/') return false;
    char line[PATH_MAX + 32];
    const char *name = rest[0] && rest[1] ? rest + 1 : ".";
    // A folder has the same name with and without a final slash.
    int count = strnlen(name, PATH_MAX);
    int length = snprintf(line, sizeof line, "%s %.*s\n", operation, count - (name[count - 1] == '/'), name);
    syscall(SYS_write, trace, line, length);
    line[length - 1] = 0;

    int effect = control->effect;
    if (effect == NONE || fnmatch(control->pattern, line, 0) != 0) return false;
    int remaining = --control->remaining;
    if (remaining > 0) return false;
    if (effect == KILL && remaining == 0) raise(SIGKILL);
    while (control->effect == HOLD) usleep(5000);
    bool fails = effect == FAIL || (effect == FAIL_ONCE && remaining == 0);
    if (fails) errno = EIO;
    return fails;
}

static bool intercept_open_file(const char *operation, int file) {
    struct stat status;
    if (!control || fstat(file, &status) != 0 || !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode))) return false;
    char link[32], path[PATH_MAX];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path - 1);
    if (length < 0) return false;
    path[length] = 0;
    return intercept(operation, path);
}

// The C library's function. Other libraries' constructors may need it before `attach` has run.
#define REAL(name)                                  \
    ({                                              \
        static void *_Atomic real;                  \
        if (!real) real = dlsym(RTLD_NEXT, #name);  \
        (__typeof__(&name))real;                    \
    })

// The program has its own `open`, which calls this.
int openat(int base, const char *path, int flags, ...) {
    va_list arguments;
    va_start(arguments, flags);
    mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    return intercept("open", path) ? -1 : REAL(openat)(base, path, flags, mode);
}

DIR *opendir(const char *path) { return intercept("list", path) ? NULL : REAL(opendir)(path); }
int stat(const char *path, struct stat *status) { return intercept("stat", path) ? -1 : REAL(stat)(path, status); }
int access(const char *path, int mode) { return intercept("stat", path) ? -1 : REAL(access)(path, mode); }
int unlink(const char *path) { return intercept("remove", path) ? -1 : REAL(unlink)(path); }
int rename(const char *from, const char *to) { return intercept("rename", to) ? -1 : REAL(rename)(from, to); }
int link(const char *from, const char *to) { return intercept("rename", to) ? -1 : REAL(link)(from, to); }

int fsync(int file) { return intercept_open_file("sync", file) ? -1 : REAL(fsync)(file); }
int fdatasync(int file) { return intercept_open_file("sync", file) ? -1 : REAL(fdatasync)(file); }
int ftruncate(int file, off_t size) { return intercept_open_file("truncate", file) ? -1 : REAL(ftruncate)(file, size); }
ssize_t read(int file, void *bytes, size_t count) { return intercept_open_file("read", file) ? -1 : REAL(read)(file, bytes, count); }
ssize_t write(int file, const void *bytes, size_t count) { return intercept_open_file("write", file) ? -1 : REAL(write)(file, bytes, count); }

ssize_t pread(int file, void *bytes, size_t count, off_t offset) {
    return intercept_open_file("read", file) ? -1 : REAL(pread)(file, bytes, count, offset);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) {
    return intercept_open_file("write", file) ? -1 : REAL(pwrite)(file, bytes, count, offset);
}

int posix_fallocate(int file, off_t offset, off_t count) {
    return intercept_open_file("write", file) ? EIO : REAL(posix_fallocate)(file, offset, count);
}
