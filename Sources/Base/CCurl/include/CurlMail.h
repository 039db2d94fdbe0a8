#ifndef CURL_MAIL_H
#define CURL_MAIL_H

typedef struct {
    /// `smtp://HOST:PORT/NAME` or `smtps://HOST:PORT/NAME`. The client greets the server with the name.
    const char *url;
    /// `::ADDRESS:PORT`. libcurl connects there, and looks up no name.
    const char *connect_to;
    /// Whether to send nothing unless the connection is encrypted.
    int requires_tls;
    /// Empty for no authentication.
    const char *user;
    const char *password;
    /// The allowed ways to sign in, such as `AUTH=PLAIN;AUTH=LOGIN`. libcurl tries only one of those that the server offers.
    const char *mechanisms;
    /// Certificates to trust, as PEM. Empty for those of the system.
    const char *authority;
    const char *sender;
    const char *recipient;
    /// The headers and the body. Lines end with CR LF.
    const char *message;
    long timeout_milliseconds;
    /// Called for each positive reply, beginning with the greeting. The dialogue ends if it returns 0.
    int (*may_send)(void *context);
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

/// Sends one message, and blocks until the server has accepted or refused it. Call it on a thread of its own: it blocks SIGPIPE there.
int starling_smtp_send(const starling_smtp_request *request, starling_smtp_failure *failure);

#endif
