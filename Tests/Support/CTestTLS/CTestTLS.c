#include "CTestTLS.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

static int use_chain(SSL_CTX *context, BIO *text) {
    X509 *certificate = PEM_read_bio_X509(text, NULL, NULL, "");
    int is_used = certificate && SSL_CTX_use_certificate(context, certificate);
    X509_free(certificate);
    while (is_used && (certificate = PEM_read_bio_X509(text, NULL, NULL, ""))) {
        is_used = SSL_CTX_add1_chain_cert(context, certificate) == 1;
        X509_free(certificate);
    }
    return is_used;
}

test_tls_identity *test_tls_identity_make(const char *chain, const char *key) {
    SSL_CTX *context = SSL_CTX_new(TLS_server_method());
    BIO *chain_text = BIO_new_mem_buf(chain, -1), *key_text = BIO_new_mem_buf(key, -1);
    EVP_PKEY *private_key = PEM_read_bio_PrivateKey(key_text, NULL, NULL, "");
    if (!private_key || !use_chain(context, chain_text) || !SSL_CTX_use_PrivateKey(context, private_key)) {
        SSL_CTX_free(context);
        context = NULL;
    }
    EVP_PKEY_free(private_key);
    BIO_free(chain_text);
    BIO_free(key_text);
    ERR_clear_error();
    return (test_tls_identity *)context;
}

void test_tls_identity_free(test_tls_identity *identity) { SSL_CTX_free((SSL_CTX *)identity); }

test_tls_session *test_tls_accept(test_tls_identity *identity, int socket) {
    SSL *session = SSL_new((SSL_CTX *)identity);
    if (session && SSL_set_fd(session, socket) && SSL_accept(session) == 1) return (test_tls_session *)session;
    SSL_free(session);
    return NULL;
}

int test_tls_read(test_tls_session *session, void *buffer, int capacity) { return SSL_read((SSL *)session, buffer, capacity); }

int test_tls_write(test_tls_session *session, const void *bytes, int count) { return SSL_write((SSL *)session, bytes, count); }

void test_tls_end(test_tls_session *session) {
    SSL_shutdown((SSL *)session);
    SSL_free((SSL *)session);
}
