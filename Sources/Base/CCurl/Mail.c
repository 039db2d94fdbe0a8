#include "CCurl.h"
#include "Library.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

// The archive brings Debian's libcurl to other systems, and that library knows only Debian's list of authorities.
// These are the lists of `TrustedAuthorities`.
static const char *system_authorities(void) {
    static const char *const lists[] = {
        "/etc/ssl/certs/ca-certificates.crt",
        "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
        "/etc/ssl/ca-bundle.pem",
    };
    for (size_t index = 0; index < sizeof lists / sizeof *lists; index++) {
        if (access(lists[index], R_OK) == 0) return lists[index];
    }
    return NULL;
}

struct dialogue {
    const starling_smtp_request *request;
    starling_smtp_failure *failure;
    // Whether the last line announced another line of the same reply.
    int continues;
    // The part of the message that libcurl has not read yet.
    const char *rest;
};

static size_t read_message(char *buffer, size_t size, size_t count, void *context) {
    struct dialogue *dialogue = context;
    size_t length = strnlen(dialogue->rest, size * count);
    memcpy(buffer, dialogue->rest, length);
    dialogue->rest += length;
    if (length == 0) dialogue->failure->step = starling_smtp_end;
    return length;
}

// libcurl has one error code for all refused commands, so only its trace tells them apart.
static int note_command(void *handle, int kind, char *bytes, size_t count, void *context) {
    starling_smtp_failure *failure = context;
    if (kind != CURLINFO_HEADER_OUT || count < 6) return 0;
    if (memcmp(bytes, "MAIL F", 6) == 0) failure->step = starling_smtp_sender;
    if (memcmp(bytes, "RCPT T", 6) == 0) failure->step = starling_smtp_recipient;
    if (memcmp(bytes, "DATA\r\n", 6) == 0) failure->step = starling_smtp_data;
    return 0;
}

// Joins the lines of a refusal. Each repeats the codes, such as `550-5.1.1`, which are kept once.
static void note_refusal(struct dialogue *dialogue, const char *line, size_t length) {
    char *refusal = dialogue->failure->refusal;
    size_t capacity = sizeof dialogue->failure->refusal, start = 4;
    while (length > 0 && (line[length - 1] == '\r' || line[length - 1] == '\n')) length--;
    if (!dialogue->continues) snprintf(refusal, capacity, "%.3s", line);
    size_t used = strlen(refusal);
    if (used > start) {
        size_t status = strspn(refusal + start, "0123456789.") + 1;
        if (status > 5 && start + status <= length && memcmp(refusal + start, line + start, status) == 0) start += status;
    }
    if (length > start) snprintf(refusal + used, capacity - used, " %.*s", (int)(length - start), line + start);
    dialogue->continues = length > 3 && line[3] == '-';
}

static size_t note_reply(char *line, size_t size, size_t count, void *context) {
    struct dialogue *dialogue = context;
    size_t length = size * count;
    if (length >= 3 && line[0] == '2' && !dialogue->request->may_send(dialogue->request->context)) return 0;
    // A later refusal is the reply to QUIT.
    int is_first = dialogue->continues || !*dialogue->failure->refusal;
    if (length >= 3 && (line[0] == '4' || line[0] == '5') && is_first) note_refusal(dialogue, line, length);
    return length;
}

static int check_cancellation(void *context, int64_t to_receive, int64_t received, int64_t to_send, int64_t sent) {
    const starling_smtp_request *request = context;
    return request->is_cancelled(request->context);
}

static int perform(void *handle, struct dialogue *dialogue) {
    const starling_smtp_request *request = dialogue->request;
    struct curl_list recipients = {request->recipient, NULL}, connect_to = {request->connect_to, NULL};
    struct curl_blob authority = {request->authority, strlen(request->authority), 0};
    int code = 0;
    SET(CURLOPT_ERRORBUFFER, dialogue->failure->error);
    SET(CURLOPT_URL, request->url);
    SET(CURLOPT_CONNECT_TO, &connect_to);
    // Otherwise libcurl would take a proxy from the environment.
    SET(CURLOPT_PROXY, "");
    SET(CURLOPT_NOSIGNAL, 1L);
    SET(CURLOPT_TIMEOUT_MS, request->timeout_milliseconds);
    SET(CURLOPT_SERVER_RESPONSE_TIMEOUT, request->timeout_milliseconds / 1000 + 1);
    // libcurl verifies the certificate and its name by default.
    SET(CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2);
    if (request->requires_tls) {
        SET(CURLOPT_USE_SSL, CURLUSESSL_ALL);
        SET(CURLOPT_SSL_CTX_FUNCTION, starling_trust_apply);
    }
    if (authority.count) SET(CURLOPT_CAINFO_BLOB, &authority);
    else if (system_authorities()) SET(CURLOPT_CAINFO, system_authorities());
    if (*request->user) {
        SET(CURLOPT_USERNAME, request->user);
        SET(CURLOPT_PASSWORD, request->password);
        SET(CURLOPT_LOGIN_OPTIONS, request->mechanisms);
    }
    if (*request->message) {
        SET(CURLOPT_MAIL_FROM, request->sender);
        SET(CURLOPT_MAIL_RCPT, &recipients);
        SET(CURLOPT_UPLOAD, 1L);
        SET(CURLOPT_READFUNCTION, read_message);
        SET(CURLOPT_READDATA, dialogue);
    } else {
        SET(CURLOPT_CUSTOMREQUEST, request->command);
        SET(CURLOPT_NOBODY, 1L);
    }
    SET(CURLOPT_DEBUGFUNCTION, note_command);
    SET(CURLOPT_DEBUGDATA, dialogue->failure);
    SET(CURLOPT_VERBOSE, 1L);
    SET(CURLOPT_HEADERFUNCTION, note_reply);
    SET(CURLOPT_HEADERDATA, dialogue);
    SET(CURLOPT_XFERINFOFUNCTION, check_cancellation);
    SET(CURLOPT_XFERINFODATA, request);
    SET(CURLOPT_NOPROGRESS, 0L);
    code = code ? code : starling_curl.easy_perform(handle);
    // The options point into this frame. The connection stays open.
    starling_curl.easy_reset(handle);
    return code;
}

void starling_smtp_close(void *session) {
    int socket = -1;
    starling_block_sigpipe();
    if (starling_curl.easy_getinfo(session, CURLINFO_ACTIVESOCKET, &socket) == 0 && socket >= 0) shutdown(socket, SHUT_RD);
    starling_curl.easy_cleanup(session);
}

int starling_smtp_send(void **session, const starling_smtp_request *request, starling_smtp_failure *failure) {
    memset(failure, 0, sizeof *failure);
    int code = starling_curl_load();
    if (code) return code;
    if (request->requires_tls && !starling_curl.shares_openssl) return starling_curl_other_tls;
    if (!*session) *session = starling_curl.easy_init();
    if (!*session) return starling_curl_no_memory;
    starling_block_sigpipe();
    struct dialogue dialogue = {request, failure, 0, request->message};
    code = perform(*session, &dialogue);
    if (code) {
        starling_smtp_close(*session);
        *session = NULL;
    }
    if (code && !*failure->error) snprintf(failure->error, sizeof failure->error, "%s", starling_curl.easy_strerror(code));
    return code;
}
