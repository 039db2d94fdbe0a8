#define _GNU_SOURCE
#include "CVips.h"

#include <dlfcn.h>
#include <stdlib.h>

// These functions are declared as in libvips 8.13 and later, with int for its enumerations and starling_picture for its VipsImage.
static int (*init)(const char *);
static void (*block_untrusted_set)(int);
static void (*operation_block_set)(const char *, int);
static void (*cache_set_max)(int);
static void (*concurrency_set)(int);
static starling_picture *(*image_new_from_buffer)(const void *, size_t, const char *, ...);
static int (*thumbnail_buffer)(const void *, size_t, starling_picture **, int, ...);
static int (*thumbnail_image)(starling_picture *, starling_picture **, int, ...);
static starling_picture *(*image_copy_memory)(starling_picture *);
static int (*image_write_to_buffer)(starling_picture *, const char *, void **, size_t *, ...);
static void *(*image_write_to_memory)(starling_picture *, size_t *);
static int (*image_get_width)(starling_picture *);
static int (*image_get_height)(starling_picture *);
static int (*image_get_bands)(starling_picture *);
static int (*image_get_n_pages)(starling_picture *);
static int (*image_get_orientation)(starling_picture *);
static size_t (*image_get_typeof)(starling_picture *, const char *);
static int (*extract_band)(starling_picture *, starling_picture **, int, ...);
static int (*least)(starling_picture *, double *, ...);
static const char *(*error_buffer)(void);
static void (*object_unref)(void *);
static void (*free_bytes)(void *);

enum { size_down = 2, crop_none = 0, crop_centre = 1 };

static int find(void *library, void *place, const char *name) {
    *(void **)place = dlsym(library, name);
    return *(void **)place != NULL;
}

static int load(void) {
    // Each picture starts a process, which calls few of the functions in libvips' many libraries.
    void *vips = dlopen("libvips.so.42", RTLD_LAZY | RTLD_LOCAL);
    // The last two functions belong to GLib, which libvips loads.
    return vips && find(vips, &init, "vips_init") && find(vips, &block_untrusted_set, "vips_block_untrusted_set")
        && find(vips, &operation_block_set, "vips_operation_block_set")
        && find(vips, &cache_set_max, "vips_cache_set_max")
        && find(vips, &concurrency_set, "vips_concurrency_set")
        && find(vips, &image_new_from_buffer, "vips_image_new_from_buffer")
        && find(vips, &thumbnail_buffer, "vips_thumbnail_buffer")
        && find(vips, &thumbnail_image, "vips_thumbnail_image")
        && find(vips, &image_copy_memory, "vips_image_copy_memory")
        && find(vips, &image_write_to_buffer, "vips_image_write_to_buffer")
        && find(vips, &image_write_to_memory, "vips_image_write_to_memory")
        && find(vips, &image_get_width, "vips_image_get_width")
        && find(vips, &image_get_height, "vips_image_get_height")
        && find(vips, &image_get_bands, "vips_image_get_bands")
        && find(vips, &image_get_n_pages, "vips_image_get_n_pages")
        && find(vips, &image_get_orientation, "vips_image_get_orientation")
        && find(vips, &image_get_typeof, "vips_image_get_typeof")
        && find(vips, &extract_band, "vips_extract_band") && find(vips, &least, "vips_min")
        && find(vips, &error_buffer, "vips_error_buffer") && find(vips, &object_unref, "g_object_unref")
        && find(vips, &free_bytes, "g_free");
}

int starling_vips_start(void) {
    // For a damaged file, libvips would repeat the same warning thousands of times.
    setenv("VIPS_WARNING", "off", 1);
    // Otherwise libvips generates machine code at run time. A service may neither do this nor write the file that it takes.
    setenv("VIPS_NOVECTOR", "1", 1);
    if (!load() || init("starling") != 0) return 0;
    operation_block_set("VipsForeignLoad", 1);
    const char *allowed[] = {"Jpeg", "Png", "Nsgif", "Webp", "Heif"};
    char name[] = "VipsForeignLoad\0\0\0\0\0";
    for (size_t i = 0; i < sizeof allowed / sizeof *allowed; i++) {
        char *end = name + sizeof "VipsForeignLoad" - 1;
        for (const char *letter = allowed[i]; (*end++ = *letter); letter++) {}
        operation_block_set(name, 0);
    }
    // Call this last, because the loop above would allow untrusted loaders again.
    block_untrusted_set(1);
    // Each picture comes only once, so a cache is useless. Other processes need the processors, too.
    cache_set_max(0);
    concurrency_set(1);
    return 1;
}

int starling_vips_reads(int codec) {
    void *heif = dlopen("libheif.so.1", RTLD_LAZY | RTLD_NOLOAD);
    void *(*context_alloc)(void);
    void (*context_free)(void *);
    int (*has_decoder)(int);
    if (!heif || !find(heif, &context_alloc, "heif_context_alloc") || !find(heif, &context_free, "heif_context_free")
        || !find(heif, &has_decoder, "heif_have_decoder_for_format"))
        return 0;
    // Later versions of libheif look for their decoders when they are first used.
    context_free(context_alloc());
    return has_decoder(codec);
}

starling_picture *starling_vips_open(const void *bytes, size_t count) {
    return image_new_from_buffer(bytes, count, "access=sequential", NULL);
}

starling_picture *starling_vips_thumbnail(
    const void *bytes, size_t count, int width, int height, int fills, int has_profile, const char *options) {
    starling_picture *result = NULL;
    int crop = fills ? crop_centre : crop_none;
    // A picture without a colour profile is in sRGB already.
    int code = has_profile
        ? thumbnail_buffer(
              bytes, count, &result, width, "height", height, "size", size_down, "crop", crop, "option_string", options,
              "export_profile", "srgb", NULL)
        : thumbnail_buffer(
              bytes, count, &result, width, "height", height, "size", size_down, "crop", crop, "option_string", options,
              NULL);
    return code == 0 ? result : NULL;
}

starling_picture *starling_vips_shrink(starling_picture *picture, int width, int height) {
    starling_picture *result = NULL;
    return thumbnail_image(picture, &result, width, "height", height, "size", size_down, NULL) == 0 ? result : NULL;
}

starling_picture *starling_vips_compute(starling_picture *picture) { return image_copy_memory(picture); }

void starling_vips_free(starling_picture *picture) { object_unref(picture); }

int starling_vips_width(starling_picture *picture) { return image_get_width(picture); }
int starling_vips_height(starling_picture *picture) { return image_get_height(picture); }
int starling_vips_bands(starling_picture *picture) { return image_get_bands(picture); }
int starling_vips_frames(starling_picture *picture) { return image_get_n_pages(picture); }
int starling_vips_orientation(starling_picture *picture) { return image_get_orientation(picture); }

int starling_vips_has_profile(starling_picture *picture) {
    return image_get_typeof(picture, "icc-profile-data") != 0;
}

int starling_vips_is_opaque(starling_picture *picture) {
    int bands = image_get_bands(picture);
    if (bands % 2 == 1) return 1;
    starling_picture *alpha = NULL;
    double value = 0;
    if (extract_band(picture, &alpha, bands - 1, NULL) != 0) return 0;
    int code = least(alpha, &value, NULL);
    object_unref(alpha);
    return code == 0 && value == 255;
}

void *starling_vips_encode(starling_picture *picture, const char *format, size_t *count) {
    void *bytes = NULL;
    return image_write_to_buffer(picture, format, &bytes, count, NULL) == 0 ? bytes : NULL;
}

void *starling_vips_pixels(starling_picture *picture, size_t *count) { return image_write_to_memory(picture, count); }

void starling_vips_free_bytes(void *bytes) { free_bytes(bytes); }

void starling_vips_close_others(posix_spawn_file_actions_t *actions) {
    posix_spawn_file_actions_addclosefrom_np(actions, 3);
}

const char *starling_vips_errors(void) { return error_buffer(); }
