// The files that are part of the program. The compiler copies them; as arrays in Swift they took it half a minute.
#include "tables.h"

#include <string.h>

const struct web_resource *web_resource(const char *name) {
    const struct web_resource *resource;
    for (size_t i = 0; (resource = web_resource_at(i)); i++)
        if (strcmp(resource->name, name) == 0) return resource;
    return NULL;
}

const struct web_resource *web_resource_at(size_t place) {
    if (place < web_template_count) return &web_templates[place];
    place -= web_template_count;
    return place < web_asset_count ? &web_assets[place] : NULL;
}
