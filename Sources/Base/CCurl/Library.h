#ifndef CURL_LIBRARY_H
#define CURL_LIBRARY_H

// These declarations follow the stable binary interface of libcurl.so.4, so that building needs no headers of libcurl.

#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

struct curl_list {
    const char *text;
    struct curl_list *next;
};

struct curl_blob {
    const void *bytes;
    size_t count;
    unsigned flags;
};

struct curl_address {
    int family;
    int type;
    int protocol;
    unsigned length;
    struct sockaddr address;
};

struct curl_message {
    int kind;
    void *handle;
    union {
        void *pointer;
        int code;
    } data;
};

enum {
    CURLOPT_SSLVERSION = 32,
    CURLOPT_VERBOSE = 41,
    CURLOPT_NOPROGRESS = 43,
    CURLOPT_NOBODY = 44,
    CURLOPT_UPLOAD = 46,
    CURLOPT_HTTPPROXYTUNNEL = 61,
    CURLOPT_HTTP_VERSION = 84,
    CURLOPT_BUFFERSIZE = 98,
    CURLOPT_NOSIGNAL = 99,
    CURLOPT_SERVER_RESPONSE_TIMEOUT = 112,
    CURLOPT_USE_SSL = 119,
    CURLOPT_SSL_SESSIONID_CACHE = 150,
    CURLOPT_TIMEOUT_MS = 155,
    CURLOPT_CONNECTTIMEOUT_MS = 156,
    CURLOPT_HTTP_CONTENT_DECODING = 158,
    CURLOPT_PROTOCOLS = 181,
    CURLOPT_EXPECT_100_TIMEOUT_MS = 227,
    CURLOPT_SUPPRESS_CONNECT_HEADERS = 265,
    CURLOPT_MAXAGE_CONN = 288,
    CURLOPT_WRITEDATA = 10001,
    CURLOPT_URL = 10002,
    CURLOPT_PROXY = 10004,
    CURLOPT_READDATA = 10009,
    CURLOPT_ERRORBUFFER = 10010,
    CURLOPT_HTTPHEADER = 10023,
    CURLOPT_HEADERDATA = 10029,
    CURLOPT_CUSTOMREQUEST = 10036,
    CURLOPT_XFERINFODATA = 10057,
    CURLOPT_CAINFO = 10065,
    CURLOPT_DEBUGDATA = 10095,
    CURLOPT_CAPATH = 10097,
    CURLOPT_PRIVATE = 10103,
    CURLOPT_SSL_CTX_DATA = 10109,
    CURLOPT_OPENSOCKETDATA = 10164,
    CURLOPT_USERNAME = 10173,
    CURLOPT_PASSWORD = 10174,
    CURLOPT_NOPROXY = 10177,
    CURLOPT_MAIL_FROM = 10186,
    CURLOPT_MAIL_RCPT = 10187,
    CURLOPT_LOGIN_OPTIONS = 10224,
    CURLOPT_PROXYHEADER = 10228,
    CURLOPT_CONNECT_TO = 10243,
    CURLOPT_REQUEST_TARGET = 10266,
    CURLOPT_PREREQDATA = 10313,
    CURLOPT_WRITEFUNCTION = 20011,
    CURLOPT_READFUNCTION = 20012,
    CURLOPT_HEADERFUNCTION = 20079,
    CURLOPT_DEBUGFUNCTION = 20094,
    CURLOPT_SSL_CTX_FUNCTION = 20108,
    CURLOPT_OPENSOCKETFUNCTION = 20163,
    CURLOPT_XFERINFOFUNCTION = 20219,
    CURLOPT_PREREQFUNCTION = 20312,
    CURLOPT_INFILESIZE_LARGE = 30115,
    CURLOPT_CAINFO_BLOB = 40309,

    CURLINFO_PRIVATE = 0x100000 + 21,
    CURLINFO_SSL_VERIFYRESULT = 0x200000 + 13,
    CURLINFO_HTTP_CONNECTCODE = 0x200000 + 22,
    CURLINFO_OS_ERRNO = 0x200000 + 25,
    CURLINFO_NUM_CONNECTS = 0x200000 + 26,
    CURLINFO_ACTIVESOCKET = 0x500000 + 44,
    CURLINFO_HEADER_OUT = 2,

    CURLMOPT_MAXCONNECTS = 6,
    CURL_PREREQFUNC_OK = 0,
    CURL_PREREQFUNC_ABORT = 1,
    CURL_READFUNC_ABORT = 0x10000000,
};

// Values of options. They have the type that libcurl reads from its variable arguments.
static const long CURL_GLOBAL_DEFAULT = 3, CURLUSESSL_ALL = 3, CURL_SSLVERSION_TLSv1_2 = 6, CURL_HTTP_VERSION_1_1 = 2,
                  CURLPROTO_HTTP = 1, CURLPROTO_HTTPS = 2;

/// libcurl's functions, without their prefix. They are valid after `starling_curl_load` has succeeded.
extern struct starling_curl {
    int (*global_init)(long flags);
    void *(*easy_init)(void);
    int (*easy_setopt)(void *handle, int option, ...);
    int (*easy_getinfo)(void *handle, int info, ...);
    int (*easy_perform)(void *handle);
    void (*easy_reset)(void *handle);
    void (*easy_cleanup)(void *handle);
    const char *(*easy_strerror)(int code);
    struct curl_list *(*slist_append)(struct curl_list *list, const char *text);
    void (*slist_free_all)(struct curl_list *list);
    void *(*multi_init)(void);
    int (*multi_setopt)(void *multi, int option, ...);
    int (*multi_add_handle)(void *multi, void *handle);
    int (*multi_remove_handle)(void *multi, void *handle);
    int (*multi_perform)(void *multi, int *running);
    int (*multi_poll)(void *multi, void *others, unsigned count, int milliseconds, int *events);
    int (*multi_wakeup)(void *multi);
    struct curl_message *(*multi_info_read)(void *multi, int *left);
    int (*multi_cleanup)(void *multi);
    /// Whether libcurl's TLS contexts belong to the OpenSSL that this program links.
    int shares_openssl;
} starling_curl;

/// Returns `starling_curl_ok`, or the reason why libcurl cannot be used. Any thread may call it.
int starling_curl_load(void);

/// Blocks SIGPIPE on this thread. With `CURLOPT_NOSIGNAL`, a write to a closed connection could end the process otherwise.
void starling_block_sigpipe(void);

/// Sets an option of `handle`, unless `code` already holds a failure. Nothing may be sent after a failure, because the refused option may be the one that
/// demands encryption.
#define SET(option, value) code = code ? code : starling_curl.easy_setopt(handle, option, value)

#endif
