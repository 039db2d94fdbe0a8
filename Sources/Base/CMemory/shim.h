#ifndef STARLING_CMEMORY_SHIM_H
#define STARLING_CMEMORY_SHIM_H

/* glibc's settings of how memory is kept, which Swift's own module does not have. */
#include <malloc.h>

#endif
