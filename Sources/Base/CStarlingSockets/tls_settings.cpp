#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <memory>
#include <optional>

#include "stream.hpp"

namespace {

/// Only OpenSSL's first call can turn these defaults off, and it does so for the whole process:
/// - OpenSSL would free its tables in `exit`, while the loops still use them.
/// - It would obey the machine's openssl.cnf, which can allow weak signatures, demand certificates from browsers, or remove algorithms.
__attribute__((constructor)) void start_openssl() { OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT | OPENSSL_INIT_NO_LOAD_CONFIG, nullptr); }

/// 112 bits of security: no SHA-1, and no RSA keys of fewer than 2,048 bits.
constexpr int security_level = 2;
constexpr int security_bits = 112;

int choose_protocol(SSL *, const unsigned char **chosen, unsigned char *chosen_count, const unsigned char *offers,
                    unsigned offers_count, void *) {
    // Each name follows its length. OpenSSL has checked the lengths.
    for (unsigned index = 0; index < offers_count; index += 1 + offers[index]) {
        if (std::string_view(reinterpret_cast<const char *>(offers + index + 1), offers[index]) != "http/1.1") continue;
        *chosen = offers + index + 1;
        *chosen_count = offers[index];
        return SSL_TLSEXT_ERR_OK;
    }
    // A client that offers only http/1.0 must still be served.
    return SSL_TLSEXT_ERR_NOACK;
}

/// Sets versions, ciphers, groups and signatures explicitly, because the defaults differ between builds of OpenSSL.
bool configure(SSL_CTX *context, starling_tls_role role) {
    SSL_CTX_set_security_level(context, security_level);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_CIPHER_SERVER_PREFERENCE |
                                     SSL_OP_PRIORITIZE_CHACHA);
    // Browsers resume sessions with tickets, which need no memory here.
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    if (role == STARLING_TLS_WEB_SERVER) {
        SSL_CTX_set_alpn_select_cb(context, choose_protocol, nullptr);
        // OpenSSL would make two for each connection. One is enough, because a resumed session gets a new one.
        SSL_CTX_set_num_tickets(context, 1);
        if (!starling_use_ticket_key(context)) return false;
    } else {
        // A resumed session shows no certificate, so the owner could not judge it.
        SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
        SSL_CTX_set_num_tickets(context, 0);
        SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
        SSL_CTX_set_cert_verify_callback(context, starling_verify_peer, nullptr);
    }
    // OpenSSL knows the post-quantum group from version 3.5 on.
    bool has_groups = SSL_CTX_set1_groups_list(context, "X25519MLKEM768:X25519:P-256:P-384:P-521") ||
                      SSL_CTX_set1_groups_list(context, "X25519:P-256:P-384:P-521");
    return has_groups &&
           SSL_CTX_set_min_proto_version(context, role == STARLING_TLS_WEB_SERVER ? TLS1_2_VERSION : TLS1_3_VERSION) &&
           SSL_CTX_set_max_proto_version(context, TLS1_3_VERSION) &&
           SSL_CTX_set1_sigalgs_list(context,
                                     "ECDSA+SHA256:ECDSA+SHA384:ECDSA+SHA512:ed25519:"
                                     "rsa_pss_rsae_sha256:rsa_pss_rsae_sha384:rsa_pss_rsae_sha512:"
                                     "RSA+SHA256:RSA+SHA384:RSA+SHA512") &&
           SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256") &&
           SSL_CTX_set_cipher_list(context,
                                   "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:"
                                   "ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:"
                                   "ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305");
}

/// Debian 12's OpenSSL applies the security level to the signatures of a server's own chain, but Debian 13's does not.
bool has_strong_signature(X509 *certificate) {
    // Nobody relies on the signature of a self-signed certificate.
    if (X509_get_extension_flags(certificate) & EXFLAG_SS) return true;
    int bits = 0;
    return X509_get_signature_info(certificate, nullptr, nullptr, &bits, nullptr) == 1 && bits >= security_bits;
}

bool add_certificate(SSL_CTX *context, starling_bytes der, bool is_own) {
    if (der.count == 0) return false;
    auto cursor = static_cast<const unsigned char *>(der.start);
    X509 *certificate = d2i_X509(nullptr, &cursor, static_cast<long>(der.count));
    bool is_added = certificate && has_strong_signature(certificate) &&
                    (is_own ? SSL_CTX_use_certificate(context, certificate) : SSL_CTX_add1_chain_cert(context, certificate)) == 1;
    X509_free(certificate);
    return is_added;
}

std::optional<starling_tls_problem> add_identity(SSL_CTX *context, const starling_bytes *chain, size_t count,
                                                 starling_bytes der) {
    if (count == 0) return STARLING_TLS_BAD_CERTIFICATE;
    for (size_t index = 0; index < count; index++) {
        if (!add_certificate(context, chain[index], index == 0)) return STARLING_TLS_BAD_CERTIFICATE;
    }
    if (der.count == 0) return STARLING_TLS_BAD_KEY;
    auto cursor = static_cast<const unsigned char *>(der.start);
    std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
        d2i_AutoPrivateKey(nullptr, &cursor, static_cast<long>(der.count)), EVP_PKEY_free);
    if (!key) return STARLING_TLS_BAD_KEY;
    // `SSL_CTX_use_PrivateKey` alone accepts a key of another kind than the certificate's.
    if (X509_check_private_key(SSL_CTX_get0_certificate(context), key.get()) != 1) return STARLING_TLS_OTHER_KEY;
    if (SSL_CTX_use_PrivateKey(context, key.get()) != 1) return STARLING_TLS_BAD_KEY;
    return std::nullopt;
}

}  // namespace

starling_tls *starling_tls_new(starling_tls_role role, const starling_bytes *chain, size_t count, starling_bytes key,
                               starling_tls_problem *problem) {
    SSL_CTX *context = SSL_CTX_new(TLS_method());
    std::optional<starling_tls_problem> found = STARLING_TLS_BAD_CERTIFICATE;
    if (context && configure(context, role)) found = add_identity(context, chain, count, key);
    ERR_clear_error();
    if (!found) return new starling_tls{context, role == STARLING_TLS_PEER_CLIENT};
    SSL_CTX_free(context);
    *problem = *found;
    return nullptr;
}

void starling_tls_free(starling_tls *tls) {
    // Open connections keep the context.
    starling_tls_erase_ticket_key(tls);
    SSL_CTX_free(tls->context);
    delete tls;
}
