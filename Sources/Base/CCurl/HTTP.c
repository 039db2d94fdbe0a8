#include "CCurl.h"
#include "Library.h"

#include <errno.h>
#include <netinet/in.h>
#include <openssl/x509_vfy.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

enum {
    // More readable sockets than these are not examined before a connection is reused.
    examined_sockets = 2048,
    receive_buffer_bytes = 64 << 10,
    // The pause that replaces a wait that has failed.
    failed_wait_microseconds = 10000,
};

struct starling_http_pool {
    void *multi;
    // An epoll instance with all sockets of the pool. Closed sockets leave it by themselves.
    int sockets;
    long idle_seconds;
};

struct starling_http_transfer {
    starling_http_pool *pool;
    void *handle;
    struct curl_list *headers, *proxy_headers, *connect_to;
    starling_trust *trust;
    starling_http_callbacks callbacks;
    bool is_repeatable;
    bool was_sent;
    // Whether the transfer stopped before it sent anything, because the host had given up the connection.
    bool needs_other_connection;
    // The `errno` of the last socket that could not be opened, or 0. libcurl does not keep it.
    int socket_error;
    char error[256];
};

// MARK: - Callbacks

static size_t read_body(char *buffer, size_t size, size_t count, void *context) {
    starling_http_callbacks *callbacks = context;
    ptrdiff_t length = callbacks->read(callbacks->context, buffer, size * count);
    return length < 0 ? CURL_READFUNC_ABORT : (size_t)length;
}

static size_t take_line(char *bytes, size_t size, size_t count, void *context) {
    starling_http_callbacks *callbacks = context;
    return callbacks->take_line(callbacks->context, bytes, size * count) ? size * count : 0;
}

static size_t take_body(char *bytes, size_t size, size_t count, void *context) {
    starling_http_callbacks *callbacks = context;
    return callbacks->take_body(callbacks->context, bytes, size * count) ? size * count : 0;
}

static int open_socket(void *context, int purpose, struct curl_address *address) {
    starling_http_transfer *transfer = context;
    int descriptor = socket(address->family, address->type | SOCK_CLOEXEC, address->protocol);
    struct epoll_event event = {.events = EPOLLIN, .data.fd = descriptor};
    if (descriptor >= 0 && epoll_ctl(transfer->pool->sockets, EPOLL_CTL_ADD, descriptor, &event) == 0) return descriptor;
    transfer->socket_error = errno;
    if (descriptor >= 0) close(descriptor);
    return -1;
}

static int local_port(int descriptor) {
    union {
        struct sockaddr any;
        struct sockaddr_in version4;
        struct sockaddr_in6 version6;
    } address;
    socklen_t length = sizeof address;
    if (getsockname(descriptor, &address.any, &length) != 0) return -1;
    return ntohs(address.any.sa_family == AF_INET6 ? address.version6.sin6_port : address.version4.sin_port);
}

// libcurl does not tell a transfer's socket, only its port. If two sockets share the port, the worst result is a needless new connection.
static bool has_input(starling_http_pool *pool, int port) {
    struct epoll_event events[examined_sockets];
    int count = epoll_wait(pool->sockets, events, examined_sockets, 0);
    for (int index = 0; index < count; index++)
        if (local_port(events[index].data.fd) == port) return true;
    return false;
}

static long number(starling_http_transfer *transfer, int info) {
    long value = 0;
    starling_curl.easy_getinfo(transfer->handle, info, &value);
    return value;
}

static int begin_handshake(void *handle, void *ssl_context, void *context) {
    starling_http_transfer *transfer = context;
    transfer->callbacks.note_handshake(transfer->callbacks.context);
    return starling_trust_apply(handle, ssl_context, transfer->trust);
}

// libcurl calls this when it has a connection, before each attempt to send the request.
static int allow_request(void *context, char *remote_address, char *own_address, int remote_port, int own_port) {
    starling_http_transfer *transfer = context;
    // libcurl repeats any request if a reused connection closes, although the host may have acted on it.
    if (transfer->was_sent && !transfer->is_repeatable) return CURL_PREREQFUNC_ABORT;
    // Input on an idle connection is a TLS close_notify or a 408 response. libcurl 7.88 takes it for a sign of life.
    transfer->needs_other_connection = number(transfer, CURLINFO_NUM_CONNECTS) == 0 && has_input(transfer->pool, own_port);
    if (transfer->needs_other_connection) return CURL_PREREQFUNC_ABORT;
    if (!transfer->callbacks.may_send(transfer->callbacks.context)) return CURL_PREREQFUNC_ABORT;
    transfer->was_sent = true;
    return CURL_PREREQFUNC_OK;
}

// MARK: - Options

// Returns whether there was enough memory.
static bool append_lines(struct curl_list **list, const char *text) {
    while (*text) {
        size_t length = strcspn(text, "\n");
        char *line = strndup(text, length);
        struct curl_list *longer = line ? starling_curl.slist_append(*list, line) : NULL;
        free(line);
        if (!longer) return false;
        *list = longer;
        text += length + (text[length] == '\n');
    }
    return true;
}

static int set_route(starling_http_transfer *transfer, const starling_http_request *request) {
    void *handle = transfer->handle;
    int code = 0;
    SET(CURLOPT_URL, request->origin);
    // The newer CURLOPT_PROTOCOLS_STR is missing in Ubuntu 22.04.
    SET(CURLOPT_PROTOCOLS, request->trust ? CURLPROTO_HTTPS : CURLPROTO_HTTP);
    SET(CURLOPT_CONNECT_TO, transfer->connect_to);
    // Without these two options, the environment would decide about the proxy.
    SET(CURLOPT_PROXY, request->proxy);
    SET(CURLOPT_NOPROXY, "");
    SET(CURLOPT_HTTPPROXYTUNNEL, *request->proxy ? 1L : 0L);
    SET(CURLOPT_PROXYHEADER, transfer->proxy_headers);
    SET(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    SET(CURLOPT_CONNECTTIMEOUT_MS, request->connect_milliseconds);
    SET(CURLOPT_MAXAGE_CONN, transfer->pool->idle_seconds);
    SET(CURLOPT_OPENSOCKETFUNCTION, open_socket);
    SET(CURLOPT_OPENSOCKETDATA, transfer);
    return code;
}

// libcurl verifies the certificate and its name by default.
static int set_encryption(starling_http_transfer *transfer) {
    void *handle = transfer->handle;
    int code = starling_curl.shares_openssl ? 0 : starling_curl_other_tls;
    SET(CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2);
    // By default libcurl would read the system's authorities again for each connection.
    SET(CURLOPT_CAINFO, NULL);
    SET(CURLOPT_CAPATH, NULL);
    SET(CURLOPT_SSL_CTX_FUNCTION, begin_handshake);
    SET(CURLOPT_SSL_CTX_DATA, transfer);
    // A resumed session would skip the check of the certificate, whose authority may have been removed since.
    SET(CURLOPT_SSL_SESSIONID_CACHE, 0L);
    return code;
}

static int set_message(starling_http_transfer *transfer, const starling_http_request *request) {
    void *handle = transfer->handle;
    int code = 0;
    SET(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
    if (request->body_bytes >= 0) {
        SET(CURLOPT_UPLOAD, 1L);
        SET(CURLOPT_INFILESIZE_LARGE, request->body_bytes);
    }
    if (strcmp(request->method, "HEAD") == 0) SET(CURLOPT_NOBODY, 1L);
    SET(CURLOPT_CUSTOMREQUEST, request->method);
    // libcurl would normalize a target in the URL, and that would break signatures.
    SET(CURLOPT_REQUEST_TARGET, request->target);
    SET(CURLOPT_HTTPHEADER, transfer->headers);
    SET(CURLOPT_EXPECT_100_TIMEOUT_MS, request->continue_milliseconds);
    // libcurl 7.88 would unpack the codings that `Transfer-Encoding` names, although the request allows none.
    SET(CURLOPT_HTTP_CONTENT_DECODING, 0L);
    SET(CURLOPT_BUFFERSIZE, (long)receive_buffer_bytes);
    SET(CURLOPT_READFUNCTION, read_body);
    SET(CURLOPT_READDATA, &transfer->callbacks);
    SET(CURLOPT_HEADERFUNCTION, take_line);
    SET(CURLOPT_HEADERDATA, &transfer->callbacks);
    SET(CURLOPT_WRITEFUNCTION, take_body);
    SET(CURLOPT_WRITEDATA, &transfer->callbacks);
    SET(CURLOPT_PREREQFUNCTION, allow_request);
    SET(CURLOPT_PREREQDATA, transfer);
    return code;
}

static int prepare(starling_http_transfer *transfer, const starling_http_request *request) {
    void *handle = transfer->handle = starling_curl.easy_init();
    bool has_memory = handle && append_lines(&transfer->headers, request->headers)
        && append_lines(&transfer->proxy_headers, request->proxy_headers)
        && append_lines(&transfer->connect_to, request->connect_to);
    int code = has_memory ? 0 : starling_curl_no_memory;
    SET(CURLOPT_PRIVATE, transfer);
    SET(CURLOPT_ERRORBUFFER, transfer->error);
    SET(CURLOPT_NOSIGNAL, 1L);
    if (!code) code = set_route(transfer, request);
    if (!code && request->trust) code = set_encryption(transfer);
    return code ? code : set_message(transfer, request);
}

// MARK: - Transfers

starling_http_transfer *starling_http_add(starling_http_pool *pool, const starling_http_request *request, int *code) {
    *code = starling_curl_no_memory;
    starling_http_transfer *transfer = calloc(1, sizeof *transfer);
    if (!transfer) return NULL;
    transfer->pool = pool;
    transfer->trust = request->trust;
    transfer->callbacks = request->callbacks;
    transfer->is_repeatable = request->is_repeatable;
    *code = prepare(transfer, request);
    if (!*code && starling_curl.multi_add_handle(pool->multi, transfer->handle) != 0) *code = starling_curl_no_memory;
    if (!*code) return transfer;
    starling_http_remove(transfer);
    return NULL;
}

void starling_http_remove(starling_http_transfer *transfer) {
    if (transfer->handle) {
        starling_curl.multi_remove_handle(transfer->pool->multi, transfer->handle);
        starling_curl.easy_cleanup(transfer->handle);
    }
    starling_curl.slist_free_all(transfer->headers);
    starling_curl.slist_free_all(transfer->proxy_headers);
    starling_curl.slist_free_all(transfer->connect_to);
    free(transfer);
}

// libcurl has closed the stale connection, so a transfer restarts at most once for each kept connection.
static bool restart(starling_http_transfer *transfer) {
    transfer->needs_other_connection = false;
    void *multi = transfer->pool->multi;
    return starling_curl.multi_remove_handle(multi, transfer->handle) == 0
        && starling_curl.multi_add_handle(multi, transfer->handle) == 0;
}

starling_http_transfer *starling_http_next_finished(starling_http_pool *pool, starling_http_result *result) {
    int left;
    struct curl_message *message;
    while ((message = starling_curl.multi_info_read(pool->multi, &left))) {
        int code = message->data.code;
        starling_http_transfer *transfer;
        starling_curl.easy_getinfo(message->handle, CURLINFO_PRIVATE, &transfer);
        if (transfer->needs_other_connection && restart(transfer)) continue;
        result->code = code;
        result->system_error = (int)number(transfer, CURLINFO_OS_ERRNO);
        if (!result->system_error) result->system_error = transfer->socket_error;
        result->proxy_status = (int)number(transfer, CURLINFO_HTTP_CONNECTCODE);
        // libcurl starts with X509_V_ERR_UNSPECIFIED, and leaves it there if the name is wrong.
        result->has_bad_chain = number(transfer, CURLINFO_SSL_VERIFYRESULT) > X509_V_ERR_UNSPECIFIED;
        snprintf(result->error, sizeof result->error, "%s", *transfer->error ? transfer->error : starling_curl.easy_strerror(code));
        return transfer;
    }
    return NULL;
}

// MARK: - Pools

starling_http_pool *starling_http_open(long kept_connections, long idle_seconds, int *code) {
    *code = starling_curl_load();
    if (*code) return NULL;
    starling_block_sigpipe();
    *code = starling_curl_no_memory;
    starling_http_pool *pool = malloc(sizeof *pool);
    if (!pool) return NULL;
    *pool = (starling_http_pool){starling_curl.multi_init(), epoll_create1(EPOLL_CLOEXEC), idle_seconds};
    // Without free file descriptors, libcurl returns a handle that cannot be woken.
    if (pool->multi && pool->sockets >= 0 && starling_curl.multi_wakeup(pool->multi) == 0
        && starling_curl.multi_setopt(pool->multi, CURLMOPT_MAXCONNECTS, kept_connections) == 0) {
        *code = starling_curl_ok;
        return pool;
    }
    starling_http_close(pool);
    return NULL;
}

void starling_http_close(starling_http_pool *pool) {
    if (pool->multi) starling_curl.multi_cleanup(pool->multi);
    if (pool->sockets >= 0) close(pool->sockets);
    free(pool);
}

bool starling_http_advance(starling_http_pool *pool) {
    int running;
    return starling_curl.multi_perform(pool->multi, &running) == 0;
}

void starling_http_wait(starling_http_pool *pool, int milliseconds) {
    // poll fails at once if it gets more entries than the process may have descriptors, and each upload has two entries.
    if (starling_curl.multi_poll(pool->multi, NULL, 0, milliseconds, NULL) != 0) usleep(failed_wait_microseconds);
}

void starling_http_wake(starling_http_pool *pool) { starling_curl.multi_wakeup(pool->multi); }
