// Gives a program a slow disk. The file that SYNC_MILLISECONDS names contains the number of milliseconds that each sync takes longer. The number
// may change while the program runs, but the file must not become shorter.
//
//     clang -shared -fPIC -o slow_disk.so slow_disk.c
//     echo 800 >delay
//     SYNC_MILLISECONDS=delay LD_PRELOAD=./slow_disk.so sync delay

#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

static const char *milliseconds = "0";

__attribute__((constructor)) static void open_file(void) {
    int file = open(getenv("SYNC_MILLISECONDS"), O_RDONLY);
    void *content = mmap(NULL, 1, PROT_READ, MAP_SHARED, file, 0);
    if (content == MAP_FAILED) err(1, "cannot open the file that SYNC_MILLISECONDS names");
    close(file);
    milliseconds = content;
}

// Sleeps in steps, so that a sync in progress ends as soon as the disk is fast again.
static long delayed(long call, int file) {
    for (long slept = 0; slept < atol(milliseconds); slept += 20) usleep(20000);
    return syscall(call, file);
}

int fsync(int file) { return delayed(SYS_fsync, file); }
int fdatasync(int file) { return delayed(SYS_fdatasync, file); }
