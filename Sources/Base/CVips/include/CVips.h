#ifndef CVIPS_H
#define CVIPS_H

#include <spawn.h>
#include <stddef.h>

// The functions of libvips that Starling needs. libvips is loaded at run time, so Starling can be built without it. Swift cannot call libvips itself,
// because many of its functions are variadic. Functions that return a pointer return NULL if they fail.

/// A picture. libvips computes most of its pixels only when they are needed.
typedef struct starling_picture starling_picture;

/// Loads libvips, which then reads only JPEG, PNG, GIF, WebP, HEIC and AVIF. Call this before all other functions, from one thread.
/// - Returns: 1 if libvips is installed.
int starling_vips_start(void);

/// The codecs of HEIC and AVIF, as libheif numbers them.
enum { starling_codec_hevc = 1, starling_codec_av1 = 4 };

/// Whether there is a decoder for a codec. Debian has each in a package of its own.
int starling_vips_reads(int codec);

/// Reads the size of a picture, and no pixels. The bytes must stay valid until the picture is freed.
starling_picture *starling_vips_open(const void *bytes, size_t count);

/// Makes a smaller picture, upright and in sRGB. It is never enlarged.
/// - fills: whether the picture fills the given size, and is cropped. Otherwise it fits into that size.
/// - has_profile: the result of `starling_vips_has_profile`.
/// - options: options for the loader, such as `fail_on=truncated`.
starling_picture *starling_vips_thumbnail(
    const void *bytes, size_t count, int width, int height, int fills, int has_profile, const char *options);

/// Makes a smaller picture from one whose pixels are in memory.
starling_picture *starling_vips_shrink(starling_picture *picture, int width, int height);

/// Computes the pixels once, for callers that need them more than once.
starling_picture *starling_vips_compute(starling_picture *picture);

void starling_vips_free(starling_picture *picture);

int starling_vips_width(starling_picture *picture);
/// The height of all frames together, which are below each other.
int starling_vips_height(starling_picture *picture);
/// 1 for grey, 3 for colours, and one more if parts are transparent.
int starling_vips_bands(starling_picture *picture);
/// The number of frames in the file.
int starling_vips_frames(starling_picture *picture);
/// The orientation as in Exif. 1 is upright, and from 5 on the picture lies on its side.
int starling_vips_orientation(starling_picture *picture);
/// Whether the picture has a colour profile.
int starling_vips_has_profile(starling_picture *picture);
/// Whether no pixel is transparent. The picture has a byte for each band.
int starling_vips_is_opaque(starling_picture *picture);

/// - format: `.jpg` or another ending, with options in brackets.
/// - Returns: the file's bytes. Free them with `starling_vips_free_bytes`.
void *starling_vips_encode(starling_picture *picture, const char *format, size_t *count);
/// The pixels row by row, with a byte for each band. Free them with `starling_vips_free_bytes`.
void *starling_vips_pixels(starling_picture *picture, size_t *count);
void starling_vips_free_bytes(void *bytes);

/// Makes a new process close all files but its standard input, output and errors.
void starling_vips_close_others(posix_spawn_file_actions_t *actions);

/// The errors of libvips since the start.
const char *starling_vips_errors(void);

#endif
