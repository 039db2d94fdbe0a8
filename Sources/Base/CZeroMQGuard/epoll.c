// Replaces two of glibc's functions, so that libzmq learns of a broken connection only when it reads or writes.
#define _GNU_SOURCE 1

#include <stdbool.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// The kernel reports these even if nobody has asked for them.
static const uint32_t failures = EPOLLERR | EPOLLHUP;

// This costs a system call, so test it last.
static bool is_zeromq_thread(void) {
    static const char prefix[] = "ZMQbg/IO/";
    char name[16];
    return prctl(PR_GET_NAME, name) == 0 && strncmp(name, prefix, sizeof prefix - 1) == 0;
}

// libzmq calls its input handler once for a failure, and once more for EPOLLIN. Neither call may find the input paused, and the first
// can pause it. A broken socket is always readable and writable, so libzmq needs no other report.
int epoll_wait(int poller, struct epoll_event *events, int capacity, int milliseconds) {
    int count = epoll_pwait(poller, events, capacity, milliseconds, NULL);
    for (int i = 0; i < count; i++) {
        if ((events[i].events & failures) && is_zeromq_thread()) events[i].events &= ~failures;
    }
    return count;
}

// A socket that is neither read nor written becomes edge-triggered. Otherwise its hidden failure would wake the thread without end.
int epoll_ctl(int poller, int operation, int descriptor, struct epoll_event *event) {
    struct epoll_event paused;
    if (operation == EPOLL_CTL_MOD && event->events == 0 && is_zeromq_thread()) {
        paused = (struct epoll_event){.events = EPOLLET, .data = event->data};
        event = &paused;
    }
    return (int)syscall(SYS_epoll_ctl, poller, operation, descriptor, event);
}
