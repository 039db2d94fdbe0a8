#ifndef CCURL_H
#define CCURL_H

#include <stddef.h>

// Sends mail with libcurl. libcurl is loaded with the first mail, because its many libraries would slow every start of the program.

typedef struct {
    /// `smtp://HOST:PORT/NAME` or `smtps://HOST:PORT/NAME`. The client greets the server with the name.
    const char *url;
    /// Whether to send nothing unless the connection is encrypted.
    int requires_tls;
    /// Empty for no authentication.
    const char *user;
    const char *password;
    /// Certificates to trust, as PEM. Empty for those of the system.
    const char *authority;
    const char *sender;
    const char *recipient;
    /// The headers and the body. Lines end with CR LF.
    const char *message;
    long timeout_seconds;
    /// libcurl calls this about once a second, and stops if it returns 1.
    int (*is_cancelled)(void *context);
    void *context;
} starling_smtp_request;

typedef struct {
    /// libcurl's description of the failure.
    char error[256];
    /// The server's last reply with a code from 400, or an empty string.
    char refusal[256];
} starling_smtp_failure;

/// Results of `starling_smtp_send`. All but the first are libcurl's.
enum {
    starling_curl_missing = -1,
    starling_curl_ok = 0,
    starling_curl_unknown_host = 6,
    starling_curl_no_connection = 7,
    starling_curl_timeout = 28,
    starling_curl_failed_handshake = 35,
    starling_curl_untrusted_certificate = 60,
    starling_curl_no_tls = 64,
    starling_curl_login_denied = 67,
    starling_curl_bad_authority = 77,
};

/// Sends one message, and blocks until the server has accepted or refused it. Call it on a thread of its own: it blocks SIGPIPE there.
int starling_smtp_send(const starling_smtp_request *request, starling_smtp_failure *failure);

#endif
