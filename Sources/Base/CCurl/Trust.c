#include "CCurl.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

// Keys need at least 112 bits of security, which is 2,048 bits for RSA.
static const int security_level = 2;
// The first group is the cheapest, and the client sends its key for that group at once.
static const char groups[] = "X25519:P-256:P-384:P-521";

static void add_certificate(X509_STORE *store, const char *pem) {
    BIO *text = BIO_new_mem_buf(pem, -1);
    // The empty password keeps OpenSSL from asking for one at the terminal.
    X509 *certificate = text ? PEM_read_bio_X509(text, NULL, NULL, "") : NULL;
    if (certificate) X509_STORE_add_cert(store, certificate);
    X509_free(certificate);
    BIO_free(text);
}

starling_trust *starling_trust_make(const char *list, const char *folder, const char *extra) {
    X509_STORE *store = X509_STORE_new();
    if (store) {
        if (*list) X509_STORE_load_file(store, list);
        X509_STORE_load_path(store, folder);
        if (*extra) add_certificate(store, extra);
    }
    // A stale error would make a later TLS operation on this thread fail.
    ERR_clear_error();
    return (starling_trust *)store;
}

void starling_trust_release(starling_trust *trust) { X509_STORE_free((X509_STORE *)trust); }

int starling_trust_apply(void *handle, void *ssl_context, void *trust) {
    SSL_CTX *context = ssl_context;
    SSL_CTX_set_security_level(context, security_level);
    // Some hosts do not announce secure renegotiation (RFC 5746). This client never renegotiates.
    SSL_CTX_set_options(context, SSL_OP_LEGACY_SERVER_CONNECT | SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
    // libcurl fills and changes the context's ordinary store. It never touches the store for verification, which takes precedence.
    int is_set = SSL_CTX_set1_groups_list(context, groups) && SSL_CTX_set1_verify_cert_store(context, trust);
    return is_set ? starling_curl_ok : starling_curl_no_memory;
}
