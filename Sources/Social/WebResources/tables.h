#include "WebResources.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

extern const struct web_resource web_templates[], web_assets[];
extern const size_t web_template_count, web_asset_count;
