#pragma once
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/x509v3.h>

#if OPENSSL_VERSION_MAJOR < 3
#error "Starling needs OpenSSL 3."
#endif

// Swift cannot call macros or variadic functions, so these functions do.

static inline EVP_PKEY *starling_new_rsa_key(size_t bits) { return EVP_PKEY_Q_keygen(NULL, NULL, "RSA", bits); }
static inline EVP_PKEY *starling_new_p256_key(void) { return EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256"); }

/// Returns NULL unless the point is on the curve. This is several times as fast as `d2i_PUBKEY`.
static inline EVP_PKEY *starling_p256_key_of_point(const unsigned char *point, size_t count) {
    char curve[] = "P-256";
    OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, curve, 0),
        OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, (void *)point, count),
        OSSL_PARAM_construct_end(),
    };
    EVP_PKEY *key = NULL;
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, "EC", NULL);
    if (context && EVP_PKEY_fromdata_init(context) == 1) {
        EVP_PKEY_fromdata(context, &key, EVP_PKEY_PUBLIC_KEY, parameters);
    }
    EVP_PKEY_CTX_free(context);
    return key;
}

static inline void starling_free_bytes(unsigned char *bytes) { OPENSSL_free(bytes); }

static inline STACK_OF(X509) *starling_new_certificate_list(void) { return sk_X509_new_null(); }
/// The list borrows the certificate.
static inline int starling_append_certificate(STACK_OF(X509) *list, X509 *one) { return sk_X509_push(list, one) > 0; }
static inline void starling_free_certificate_list(STACK_OF(X509) *list) { sk_X509_free(list); }
