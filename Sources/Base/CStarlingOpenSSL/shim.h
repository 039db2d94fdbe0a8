#pragma once
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/param_build.h>
#include <openssl/x509v3.h>

#if OPENSSL_VERSION_MAJOR < 3
#error "Starling needs OpenSSL 3."
#endif

// Swift cannot call macros or variadic functions, so these functions do.

static inline EVP_PKEY *starling_new_rsa_key(size_t bits) { return EVP_PKEY_Q_keygen(NULL, NULL, "RSA", bits); }
static inline EVP_PKEY *starling_new_p256_key(void) { return EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256"); }

static inline int starling_key_parts(int is_private) { return is_private ? EVP_PKEY_KEYPAIR : EVP_PKEY_PUBLIC_KEY; }

static inline void starling_free_bytes(unsigned char *bytes) { OPENSSL_free(bytes); }

static inline STACK_OF(X509) *starling_new_certificate_list(void) { return sk_X509_new_null(); }
/// The list borrows the certificate.
static inline int starling_append_certificate(STACK_OF(X509) *list, X509 *one) { return sk_X509_push(list, one) > 0; }
static inline void starling_free_certificate_list(STACK_OF(X509) *list) { sk_X509_free(list); }
