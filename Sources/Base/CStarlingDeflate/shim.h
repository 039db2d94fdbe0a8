#pragma once
#include <isa-l/igzip_lib.h>
#include <stdlib.h>

/* Writes one gzip member with ISA-L. This is C because Swift cannot import the large arrays in the library's state.
   Returns the number of bytes written, or 0 if memory or `capacity` is not enough. */
static inline uint32_t starling_gzip(const uint8_t *input, uint32_t count, uint8_t *output, uint32_t capacity) {
    struct {
        struct isal_zstream stream;
        uint8_t tables[ISAL_DEF_LVL1_SMALL];
    } *state = malloc(sizeof *state);
    if (!state) return 0;
    struct isal_zstream *stream = &state->stream;
    isal_deflate_stateless_init(stream);
    stream->level = 1;
    stream->level_buf = state->tables;
    stream->level_buf_size = sizeof state->tables;
    stream->gzip_flag = IGZIP_GZIP;
    stream->next_in = (uint8_t *)input;
    stream->avail_in = count;
    stream->next_out = output;
    stream->avail_out = capacity;
    uint32_t written = isal_deflate_stateless(stream) == COMP_OK ? stream->total_out : 0;
    free(state);
    return written;
}
