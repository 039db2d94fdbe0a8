#include "CCurl.h"

#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

// These declarations follow the stable binary interface of libcurl.so.4, so that building needs no headers of libcurl.
static int (*global_init)(long);
static void *(*easy_init)(void);
static int (*set)(void *, int, ...);
static int (*easy_perform)(void *);
static void (*easy_cleanup)(void *);
static const char *(*easy_strerror)(int);

struct list {
    const char *text;
    struct list *next;
};

struct blob {
    const void *bytes;
    size_t count;
    unsigned flags;
};

enum {
    CURLOPT_TIMEOUT = 13,
    CURLOPT_SSLVERSION = 32,
    CURLOPT_NOPROGRESS = 43,
    CURLOPT_UPLOAD = 46,
    CURLOPT_NOSIGNAL = 99,
    CURLOPT_SERVER_RESPONSE_TIMEOUT = 112,
    CURLOPT_USE_SSL = 119,
    CURLOPT_URL = 10002,
    CURLOPT_PROXY = 10004,
    CURLOPT_READDATA = 10009,
    CURLOPT_ERRORBUFFER = 10010,
    CURLOPT_HEADERDATA = 10029,
    CURLOPT_XFERINFODATA = 10057,
    CURLOPT_USERNAME = 10173,
    CURLOPT_PASSWORD = 10174,
    CURLOPT_MAIL_FROM = 10186,
    CURLOPT_MAIL_RCPT = 10187,
    CURLOPT_READFUNCTION = 20012,
    CURLOPT_HEADERFUNCTION = 20079,
    CURLOPT_XFERINFOFUNCTION = 20219,
    CURLOPT_CAINFO_BLOB = 40309,
};

static const long CURL_GLOBAL_DEFAULT = 3, CURLUSESSL_ALL = 3, CURL_SSLVERSION_TLSv1_2 = 6;

static int find(void *library, void *place, const char *name) {
    *(void **)place = dlsym(library, name);
    return *(void **)place != NULL;
}

// A failure is not remembered, so that an operator can install libcurl without restarting the server.
static int load(void) {
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static int is_loaded;
    pthread_mutex_lock(&lock);
    if (!is_loaded) {
        void *curl = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
        is_loaded = curl && find(curl, &global_init, "curl_global_init") && find(curl, &easy_init, "curl_easy_init")
            && find(curl, &set, "curl_easy_setopt") && find(curl, &easy_perform, "curl_easy_perform")
            && find(curl, &easy_cleanup, "curl_easy_cleanup") && find(curl, &easy_strerror, "curl_easy_strerror")
            && global_init(CURL_GLOBAL_DEFAULT) == 0;
    }
    int result = is_loaded;
    pthread_mutex_unlock(&lock);
    return result;
}

static size_t read_message(char *buffer, size_t size, size_t count, void *context) {
    const char **rest = context;
    size_t length = strnlen(*rest, size * count);
    memcpy(buffer, *rest, length);
    *rest += length;
    return length;
}

static size_t note_reply(char *line, size_t size, size_t count, void *context) {
    starling_smtp_failure *failure = context;
    size_t length = size * count;
    if (length >= 3 && (line[0] == '4' || line[0] == '5'))
        snprintf(failure->refusal, sizeof failure->refusal, "%.*s", (int)length, line);
    return length;
}

static int check_cancellation(void *context, int64_t to_receive, int64_t received, int64_t to_send, int64_t sent) {
    const starling_smtp_request *request = context;
    return request->is_cancelled(request->context);
}

static int perform(void *curl, const starling_smtp_request *request, starling_smtp_failure *failure) {
    const char *rest = request->message;
    struct list recipients = {request->recipient, NULL};
    struct blob authority = {request->authority, strlen(request->authority), 0};
    int code = 0;
// Nothing is sent if libcurl refuses an option, because that option may be the one that demands encryption.
#define SET(option, value) code = code ? code : set(curl, option, value)
    SET(CURLOPT_ERRORBUFFER, failure->error);
    SET(CURLOPT_URL, request->url);
    // Otherwise libcurl would take a proxy from the environment.
    SET(CURLOPT_PROXY, "");
    SET(CURLOPT_NOSIGNAL, 1L);
    SET(CURLOPT_TIMEOUT, request->timeout_seconds);
    SET(CURLOPT_SERVER_RESPONSE_TIMEOUT, request->timeout_seconds);
    // libcurl verifies the certificate and its name by default.
    SET(CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2);
    if (request->requires_tls) SET(CURLOPT_USE_SSL, CURLUSESSL_ALL);
    if (authority.count) SET(CURLOPT_CAINFO_BLOB, &authority);
    if (*request->user) {
        SET(CURLOPT_USERNAME, request->user);
        SET(CURLOPT_PASSWORD, request->password);
    }
    SET(CURLOPT_MAIL_FROM, request->sender);
    SET(CURLOPT_MAIL_RCPT, &recipients);
    SET(CURLOPT_UPLOAD, 1L);
    SET(CURLOPT_READFUNCTION, read_message);
    SET(CURLOPT_READDATA, &rest);
    SET(CURLOPT_HEADERFUNCTION, note_reply);
    SET(CURLOPT_HEADERDATA, failure);
    SET(CURLOPT_XFERINFOFUNCTION, check_cancellation);
    SET(CURLOPT_XFERINFODATA, request);
    SET(CURLOPT_NOPROGRESS, 0L);
#undef SET
    return code ? code : easy_perform(curl);
}

int starling_smtp_send(const starling_smtp_request *request, starling_smtp_failure *failure) {
    memset(failure, 0, sizeof *failure);
    void *curl = load() ? easy_init() : NULL;
    if (!curl) return starling_curl_missing;
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &signals, NULL);
    int code = perform(curl, request, failure);
    easy_cleanup(curl);
    if (code && !*failure->error) snprintf(failure->error, sizeof failure->error, "%s", easy_strerror(code));
    return code;
}
