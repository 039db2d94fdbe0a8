#ifndef CSTARLING_SOCKETS_H
#define CSTARLING_SOCKETS_H

// Joins libuv, OpenSSL and Beast's HTTP parser. Only the module StarlingSockets uses this header.
//
// - Call the functions of a listener or stream only on the thread of its loop.
// - Closing a listener or stream invalidates its pointer and stops its callbacks.
// - Pointers to bytes are valid only during the call that passes them.
// - An address points to a `sockaddr`. If this header included <sys/socket.h>, Swift would no longer find its constants in Glibc.
// - Errors are positive values of `errno`, and 0 means success.
// - Nothing catches C++ exceptions. So a lack of memory ends the process at once, as it does in Swift, and no frame is unwound.

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/// A borrowed range of memory. An empty range needs no valid pointer.
typedef struct {
    const void *start;
    size_t count;
} starling_bytes;

// MARK: - Loops

typedef struct starling_loop starling_loop;

/// Runs before the loop waits. If it returns true, the loop only polls its sockets, and then calls it again.
typedef bool (*starling_loop_work)(void *context);

/// Creates a loop, or returns null and sets `error`. As a side effect, SIGPIPE is ignored in the whole process.
starling_loop *starling_loop_new(int *error);
/// Starts the thread, which never ends. Its name is cut to 15 bytes.
int starling_loop_start(starling_loop *loop, const char *name, starling_loop_work work, void *context);
bool starling_loop_is_current(const starling_loop *loop);
/// Makes the loop run its `starling_loop_work` again. Thread-safe.
void starling_loop_wake(starling_loop *loop);
/// Calls `fire` once, after the delay. Call this on the loop's thread.
void starling_loop_call_later(starling_loop *loop, uint64_t milliseconds, void (*fire)(void *context), void *context);

// MARK: - Listeners

typedef struct starling_listener starling_listener;

typedef struct {
    /// Delivers a connection, which the callback must eventually close. Return false to stop accepting until `starling_listener_resume`.
    bool (*accepted)(void *context, int descriptor, const void *peer);
    /// The listener tries again after a pause, whether or not a client waits.
    void (*failed)(void *context, int error);
} starling_listener_callbacks;

/// The caller closes the descriptor after it has closed the listener. Returns null after an error.
starling_listener *starling_listener_new(starling_loop *loop, int descriptor, starling_listener_callbacks callbacks,
                                         void *context, int *error);
void starling_listener_resume(starling_listener *listener);
/// No callback may call this.
void starling_listener_close(starling_listener *listener);

// MARK: - TLS settings

typedef struct starling_tls starling_tls;

typedef enum { STARLING_TLS_WEB_SERVER, STARLING_TLS_PEER_SERVER, STARLING_TLS_PEER_CLIENT } starling_tls_role;
typedef enum { STARLING_TLS_BAD_CERTIFICATE, STARLING_TLS_BAD_KEY, STARLING_TLS_OTHER_KEY } starling_tls_problem;

/// The chain and the key are DER. Returns null after a problem. Thread-safe.
starling_tls *starling_tls_new(starling_tls_role role, const starling_bytes *chain, size_t count, starling_bytes key,
                               starling_tls_problem *problem);
/// Thread-safe, and allowed while streams still use these settings.
void starling_tls_free(starling_tls *tls);
/// Makes all session tickets useless. Later tickets get a new key. Thread-safe.
void starling_tls_erase_ticket_key(starling_tls *tls);

// MARK: - Streams

typedef struct starling_stream starling_stream;

typedef enum {
    STARLING_STREAM_CONNECTED,
    STARLING_STREAM_SECURED,
    STARLING_STREAM_RECEIVED,
    STARLING_STREAM_SENT,
    STARLING_STREAM_INPUT_ENDED,
    STARLING_STREAM_TIMER_FIRED,
} starling_stream_event;

typedef struct {
    /// Only the loop calls this, so it may use and close any stream. Only `STARLING_STREAM_RECEIVED` has bytes.
    void (*notify)(void *context, starling_stream_event event, starling_bytes bytes);
    /// Reports the first error, possibly during a call of a stream's function. Calling stream functions from it is forbidden.
    /// The reason may be null.
    void (*failed)(void *context, int error, const char *reason);
    /// Gets the peer's chain as DER, leaf first, and returns true to trust it. Calling stream functions from it is forbidden.
    bool (*verify)(void *context, const starling_bytes *chain, size_t count);
} starling_stream_callbacks;

typedef struct {
    uint64_t acknowledged;
    bool is_established;
    bool is_closed;
} starling_stream_counts;

starling_stream *starling_stream_new(starling_loop *loop, starling_stream_callbacks callbacks, void *context);
/// Takes over a connected socket.
void starling_stream_adopt(starling_stream *stream, int descriptor);
void starling_stream_connect(starling_stream *stream, const void *address);
/// If this is called during `STARLING_STREAM_RECEIVED`, the bytes of that event begin the handshake.
void starling_stream_start_tls(starling_stream *stream, const starling_tls *tls);
/// Queues a copy of the bytes that the socket does not take at once.
void starling_stream_write(starling_stream *stream, starling_bytes head, starling_bytes body, starling_bytes tail);
size_t starling_stream_unsent(const starling_stream *stream);
/// All bytes so far, after encryption. `UINT64_MAX` once a write was dropped.
uint64_t starling_stream_written(const starling_stream *stream);
/// Fills in `counts` and returns true, provided that a socket is open.
bool starling_stream_get_counts(const starling_stream *stream, starling_stream_counts *counts);
/// The socket, for its options and its address, or -1.
int starling_stream_descriptor(const starling_stream *stream);
void starling_stream_set_reading(starling_stream *stream, bool is_reading);
void starling_stream_start_timer(starling_stream *stream, uint64_t milliseconds);
void starling_stream_stop_timer(starling_stream *stream);
void starling_stream_finish(starling_stream *stream);
void starling_stream_close(starling_stream *stream, bool resets);

// MARK: - HTTP/1.1

typedef struct starling_http_parser starling_http_parser;

typedef struct {
    uint32_t field_bytes, head_bytes, fields;
} starling_http_limits;

typedef enum {
    STARLING_HTTP_NEEDS_MORE,
    STARLING_HTTP_HEAD,
    STARLING_HTTP_BODY,
    STARLING_HTTP_END,
    STARLING_HTTP_MALFORMED,
    STARLING_HTTP_TOO_LARGE,
} starling_http_event;

typedef struct {
    starling_http_event event;
    /// The number of bytes that the caller must drop before the next call.
    size_t used;
    /// The head or the part of the body extends from this offset to `used`.
    size_t start;
} starling_http_step;

/// A part of a head. The offset counts from the head's first byte.
typedef struct {
    uint32_t offset, count;
} starling_http_range;

typedef struct {
    starling_http_range name, value;
} starling_http_field;

typedef struct {
    starling_http_range method, target;
    const starling_http_field *fields;
    size_t field_count;
    int status, minor_version;
    bool keeps_alive, has_body;
} starling_http_head;

/// A parser does no I/O, and belongs to no loop.
starling_http_parser *starling_http_parser_new(bool parses_responses, starling_http_limits limits);
/// Parses up to one event. Pass the input that the previous step left over, followed by any new input. An error ends the parser's use.
starling_http_step starling_http_parse(starling_http_parser *parser, starling_bytes bytes);
/// Call this only directly after `STARLING_HTTP_HEAD`. The fields are valid until the parser's next step.
starling_http_head starling_http_parser_head(const starling_http_parser *parser);
void starling_http_parser_free(starling_http_parser *parser);

#ifdef __cplusplus
}
#endif

#endif
