#ifndef CTESTTLS_H
#define CTESTTLS_H

// The server's side of TLS on blocking sockets. It shares no code with Starling's servers, so that their faults cannot hide a client's.

#include <stddef.h>

typedef struct test_tls_identity test_tls_identity;
typedef struct test_tls_session test_tls_session;

/// Takes a certificate chain and its key as PEM. Returns NULL if they cannot be used.
test_tls_identity *test_tls_identity_make(const char *chain, const char *key);
void test_tls_identity_free(test_tls_identity *identity);

/// Returns NULL if the handshake fails.
test_tls_session *test_tls_accept(test_tls_identity *identity, int socket);
/// These two return the number of bytes, or less than 1 if the connection has ended.
int test_tls_read(test_tls_session *session, void *buffer, int capacity);
int test_tls_write(test_tls_session *session, const void *bytes, int count);
/// Sends close_notify, and frees the session. The socket stays open.
void test_tls_end(test_tls_session *session);

#endif
