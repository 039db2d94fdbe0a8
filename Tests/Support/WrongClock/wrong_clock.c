// Gives a program a wrong wall clock. The file that CLOCK_AHEAD names contains the number of seconds by which the clock is ahead. The number may
// change while the program runs, but the file must not become shorter.
//
//     clang -shared -fPIC -o wrong_clock.so wrong_clock.c
//     echo 5184000 >ahead
//     CLOCK_AHEAD=ahead LD_PRELOAD=./wrong_clock.so date
//
// libfaketime is no alternative: it also shifts absolute timers of CLOCK_MONOTONIC and CLOCK_BOOTTIME. The kernel refuses such a timer if its time is
// negative, and then the task that sleeps never wakes.

#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// Other libraries may ask for the time before this one has opened the file.
static const char *seconds = "0";

static time_t ahead(void) { return atoll(seconds); }

__attribute__((constructor)) static void open_file(void) {
    int file = open(getenv("CLOCK_AHEAD"), O_RDONLY);
    void *content = mmap(NULL, 1, PROT_READ, MAP_SHARED, file, 0);
    if (content == MAP_FAILED) err(1, "cannot open the file that CLOCK_AHEAD names");
    close(file);
    seconds = content;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    if (syscall(SYS_clock_gettime, clock, now) != 0) return -1;
    if (clock == CLOCK_REALTIME) now->tv_sec += ahead();
    return 0;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
    (void)zone;
    struct timespec exact;
    clock_gettime(CLOCK_REALTIME, &exact);
    *now = (struct timeval){exact.tv_sec, exact.tv_nsec / 1000};
    return 0;
}

time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result) *result = now.tv_sec;
    return now.tv_sec;
}

// Threads of libdispatch wait for work until a time of the wrong clock, but the kernel knows only the machine's.
int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict end) {
    struct timespec machine_end = {end->tv_sec - ahead(), end->tv_nsec};
    return sem_clockwait(semaphore, CLOCK_REALTIME, &machine_end);
}
