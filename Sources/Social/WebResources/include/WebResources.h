#pragma once
#include <stddef.h>

struct web_resource {
    const char *name;
    const unsigned char *bytes;
    size_t count;
};

/// A file of this folder by its name without folders; NULL if there is none.
const struct web_resource *web_resource(const char *name);

/// Each of them, counted from 0; NULL behind the last.
const struct web_resource *web_resource_at(size_t place);
