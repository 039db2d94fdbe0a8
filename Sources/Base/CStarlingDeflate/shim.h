#pragma once
/* These functions are C because Swift cannot import the large arrays in ISA-L's types. */
#include <isa-l/igzip_lib.h>
#include <stdlib.h>

/* Roughly how often a byte occurs outside of repetitions, in pages and in JSON. */
static inline uint64_t starling_gzip_weight(int byte) {
    if ((byte >= 'a' && byte <= 'z') || (byte >= '0' && byte <= '9') || byte == ' ' || byte == '"') return 70;
    if (byte >= ',' && byte <= '>') return 30;
    return byte > ' ' && byte < 0xc0 ? 4 : 1;
}

/* Makes Huffman codes for every byte, length and distance. ISA-L's default codes suit pages less well.
   Returns NULL on failure. */
static inline void *starling_gzip_codes(void) {
    struct isal_huff_histogram weights = {0};
    for (int byte = 0; byte <= 256; byte++) weights.lit_len_histogram[byte] = starling_gzip_weight(byte);
    /* The symbols above 256 stand for the lengths of repetitions. Most repetitions are short and far apart. */
    for (int symbol = 257; symbol < ISAL_DEF_LIT_LEN_SYMBOLS; symbol++) {
        weights.lit_len_histogram[symbol] = symbol < 266 ? 200 : 60;
    }
    for (int symbol = 0; symbol < ISAL_DEF_DIST_SYMBOLS; symbol++) {
        weights.dist_histogram[symbol] = symbol < 8 ? 2 : symbol < 20 ? 10 : 20;
    }
    struct isal_hufftables *codes = malloc(sizeof *codes);
    if (codes && isal_create_hufftables(codes, &weights) == 0) return codes;
    free(codes);
    return NULL;
}

/* Writes one gzip member at level 0, which needs a single pass because its codes are given.
   Returns the number of bytes written, or 0 if memory or `capacity` is not enough. */
static inline uint32_t starling_gzip(
    void *codes, const uint8_t *input, uint32_t count, uint8_t *output, uint32_t capacity) {
    struct isal_zstream *stream = malloc(sizeof *stream);
    if (!stream) return 0;
    isal_deflate_stateless_init(stream);
    /* ISA-L 2.30 leaves this unset. A small leftover would shrink the window, and 0 chooses the largest. */
    stream->hist_bits = 0;
    if (codes) stream->hufftables = codes;
    stream->gzip_flag = IGZIP_GZIP;
    stream->next_in = (uint8_t *)input;
    stream->avail_in = count;
    stream->next_out = output;
    stream->avail_out = capacity;
    uint32_t written = isal_deflate_stateless(stream) == COMP_OK ? stream->total_out : 0;
#ifdef __x86_64__
    /* ISA-L leaves the upper halves of the AVX registers in use, which slows all later SSE code on this thread. */
    if (__builtin_cpu_supports("avx")) __asm__ volatile("vzeroupper");
#endif
    free(stream);
    return written;
}
