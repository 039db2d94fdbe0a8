#pragma once
/* It does not change what it reads. */
#define ZLIB_CONST
#include <zlib.h>
