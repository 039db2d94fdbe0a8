#ifndef STARLING_CZEROMQ_SHIM_H
#define STARLING_CZEROMQ_SHIM_H

#include <zmq.h>

#include <sys/eventfd.h>

/* Swift's Glibc module lacks eventfd. */

/* -1 and errno when the process has no descriptor left. */
static inline int starling_eventfd(void) { return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC); }

#endif
