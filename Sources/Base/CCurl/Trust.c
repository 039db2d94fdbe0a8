#include "CCurl.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

// Keys need at least 112 bits of security, which is 2,048 bits for RSA.
static const int security_level = 2;
// The first group is the cheapest, and the client sends its key for that group at once.
static const char groups[] = "X25519:P-256:P-384:P-521";
// The ciphers of TLS 1.2, the best first. Some hosts still have no others than those with CBC, or without forward secrecy.
static const char ciphers[] = "ECDHE+AESGCM:ECDHE+CHACHA20:DHE+AESGCM:DHE+CHACHA20:ECDHE+AES:DHE+AES:kRSA+AESGCM:kRSA+AES:!AESCCM:!DSS";
// The ciphers of TLS 1.3.
static const char suites[] = "TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256";

static void add_certificate(X509_STORE *store, const char *pem) {
    BIO *text = BIO_new_mem_buf(pem, -1);
    // The empty password keeps OpenSSL from asking for one at the terminal.
    X509 *certificate = text ? PEM_read_bio_X509(text, NULL, NULL, "") : NULL;
    if (certificate) X509_STORE_add_cert(store, certificate);
    X509_free(certificate);
    BIO_free(text);
}

// Returns false if the list cannot be opened for a reason that will pass. A damaged list stays damaged until the file changes.
static bool add_list(X509_STORE *store, const char *list) {
    ERR_clear_error();
    if (X509_STORE_load_file(store, list)) return true;
    int reason = ERR_SYSTEM_ERROR(ERR_peek_error()) ? ERR_GET_REASON(ERR_peek_error()) : 0;
    return reason != EMFILE && reason != ENFILE && reason != ENOMEM;
}

starling_trust *starling_trust_make(const char *list, const char *folder, const char *extra) {
    X509_STORE *store = X509_STORE_new();
    if (store && *list && !add_list(store, list)) {
        X509_STORE_free(store);
        store = NULL;
    }
    if (store) {
        // An installed intermediate authority counts without its root, as in the store that libcurl makes for mail.
        X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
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
    // The context begins with the settings of the system's openssl.cnf, which may allow anything.
    SSL_CTX_set_security_level(context, security_level);
    bool is_set = SSL_CTX_set_cipher_list(context, ciphers) && SSL_CTX_set_ciphersuites(context, suites)
        && SSL_CTX_set1_groups_list(context, groups);
    // Some hosts do not announce secure renegotiation (RFC 5746). This client never renegotiates.
    SSL_CTX_set_options(context, SSL_OP_LEGACY_SERVER_CONNECT | SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
    // libcurl would write the connection's secrets to the file that SSLKEYLOGFILE names.
    SSL_CTX_set_keylog_callback(context, NULL);
    // libcurl fills and changes the context's ordinary store. It never touches the store for verification, which takes precedence.
    if (trust) is_set = is_set && SSL_CTX_set1_verify_cert_store(context, trust);
    return is_set ? starling_curl_ok : starling_curl_no_memory;
}
