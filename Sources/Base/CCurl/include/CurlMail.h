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
    /// If it is empty, the client only signs in and sends `command`.
    const char *message;
    /// Percent-encoded.
    const char *command;
    long timeout_milliseconds;
    /// Called for each positive reply, beginning with the greeting. The dialogue ends if it returns 0.
    int (*may_send)(void *context);
    /// libcurl calls this about once a second, and stops if it returns 1.
    int (*is_cancelled)(void *context);
    void *context;
} starling_smtp_request;

/// How far a dialogue has come. Each step begins when the client has sent it.
enum { starling_smtp_login, starling_smtp_sender, starling_smtp_recipient, starling_smtp_data, starling_smtp_end };

typedef struct {
    int step;
    /// libcurl's description of the failure.
    char error[256];
    /// The server's last reply with a code from 400, or an empty string.
    char refusal[256];
} starling_smtp_failure;

/// Sends one message, and blocks until the server has accepted or refused it. Call it on a thread of its own: it blocks SIGPIPE there.
/// - Parameter session: points to NULL, or to the session of an earlier call, whose connection is used again. A failure ends the session.
int starling_smtp_send(void **session, const starling_smtp_request *request, starling_smtp_failure *failure);

/// Sends QUIT, and frees the session without waiting for the reply. It blocks SIGPIPE, too.
void starling_smtp_close(void *session);

#endif
