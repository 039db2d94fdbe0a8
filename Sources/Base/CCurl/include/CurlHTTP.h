#ifndef CURL_HTTP_H
#define CURL_HTTP_H

#include "CurlTrust.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// Runs HTTP/1.1 transfers, and keeps their connections for later ones. Only `starling_http_wake` may be called by another thread than the opening one.
typedef struct starling_http_pool starling_http_pool;
typedef struct starling_http_transfer starling_http_transfer;

/// These functions run within `starling_http_advance`.
typedef struct {
    void *context;
    /// The host has accepted a new connection, and the TLS handshake begins.
    void (*note_handshake)(void *context);
    /// The connection is ready. False ends the transfer before it sends any part of the request.
    bool (*may_send)(void *context);
    /// Fills the buffer with the next bytes of the request's body, and returns their number. A negative number ends the transfer.
    ptrdiff_t (*read)(void *context, void *buffer, size_t capacity);
    /// Gets each line of a response's head or trailer with its line break. False ends the transfer.
    bool (*take_line)(void *context, const void *bytes, size_t count);
    /// Gets the next bytes of the response's body. False ends the transfer.
    bool (*take_body)(void *context, const void *bytes, size_t count);
} starling_http_callbacks;

/// No string may be NULL. libcurl sends the method, the target and the headers unchecked.
typedef struct {
    const char *method;
    /// `http://HOST:PORT` or `https://HOST:PORT`. The certificate must be valid for this host.
    const char *origin;
    const char *target;
    /// Lines in the form of `CURLOPT_HTTPHEADER`, separated by line feeds.
    const char *headers;
    /// Negative for a request without a body and without `Content-Length`.
    int64_t body_bytes;
    /// `::ADDRESS:PORT` to connect there instead of to the origin, or an empty string.
    const char *connect_to;
    /// `http://ADDRESS:PORT`, or an empty string.
    const char *proxy;
    /// The headers of the `CONNECT` request, in the same form as `headers`.
    const char *proxy_headers;
    /// NULL without TLS. It must live until the transfer is removed.
    starling_trust *trust;
    long connect_milliseconds;
    /// How long the body waits for `100 Continue`, if the headers ask for that response.
    long continue_milliseconds;
    /// Whether the request may be sent again if a reused connection closes without a response.
    bool is_repeatable;
    starling_http_callbacks callbacks;
} starling_http_request;

typedef struct {
    int code;
    /// The `errno` of a failed connection, or 0.
    int system_error;
    /// The status of the proxy's response to `CONNECT`, or 0.
    int proxy_status;
    /// Whether OpenSSL refused the certificate's chain. libcurl checks the name itself, afterwards.
    bool has_bad_chain;
    /// libcurl's description of the failure.
    char error[256];
} starling_http_result;

/// Returns NULL if libcurl is missing, or if memory or file descriptors are short. Then `code` has the reason. It blocks SIGPIPE on this thread.
starling_http_pool *starling_http_open(long kept_connections, long idle_seconds, int *code);
/// Closes all connections. All transfers must have been removed.
void starling_http_close(starling_http_pool *pool);

/// Copies the request's strings. Returns NULL if the transfer cannot begin. Then `code` has the reason.
starling_http_transfer *starling_http_add(starling_http_pool *pool, const starling_http_request *request, int *code);
/// Frees a transfer. If it has not finished, its connection is closed.
void starling_http_remove(starling_http_transfer *transfer);

/// Sends and receives as much as is possible without waiting. If it returns false, all transfers must be removed before the next call.
bool starling_http_advance(starling_http_pool *pool);
/// Returns each finished transfer once, and then NULL.
starling_http_transfer *starling_http_next_finished(starling_http_pool *pool, starling_http_result *result);
/// Returns when a transfer can advance, after `starling_http_wake`, or after this time.
void starling_http_wait(starling_http_pool *pool, int milliseconds);
/// Ends the current or the next wait.
void starling_http_wake(starling_http_pool *pool);

#endif
