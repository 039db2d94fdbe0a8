// The key of session tickets. Whoever has it can decrypt the recorded TLS 1.2 sessions whose tickets it sealed, so it must not live long.
// OpenSSL's own key cannot be replaced while other threads use it, and one open connection would keep an old context with its key in memory.

#include <openssl/core_names.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>

#include <cstring>
#include <mutex>

#include "stream.hpp"

namespace {

struct TicketKey {
    std::mutex lock;
    /// The first ticket makes the key.
    bool exists = false;
    struct {
        unsigned char name[16], cipher[32], mac[32];
    } bytes;

    void erase() {
        std::lock_guard guard(lock);
        OPENSSL_cleanse(&bytes, sizeof bytes);
        exists = false;
    }

    ~TicketKey() { erase(); }
};

void free_key(void *, void *key, CRYPTO_EX_DATA *, int, long, void *) { delete static_cast<TicketKey *>(key); }

int key_index() {
    static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, free_key);
    return index;
}

TicketKey *key_of(SSL_CTX *context) { return static_cast<TicketKey *>(SSL_CTX_get_ex_data(context, key_index())); }

enum Verdict { failure = -1, unknown_key = 0, success = 1, success_with_new_ticket = 2 };

/// Sets up the algorithms that OpenSSL would use itself: AES-256-CBC and HMAC-SHA-256.
int prepare_ticket(SSL *ssl, unsigned char *name, unsigned char *iv, EVP_CIPHER_CTX *cipher, EVP_MAC_CTX *mac, int is_new) {
    TicketKey &key = *key_of(SSL_get_SSL_CTX(ssl));
    std::lock_guard guard(key.lock);
    if (is_new) {
        key.exists = key.exists || RAND_priv_bytes(reinterpret_cast<unsigned char *>(&key.bytes), sizeof key.bytes) == 1;
        if (!key.exists || RAND_bytes(iv, EVP_MAX_IV_LENGTH) != 1) return failure;
        std::memcpy(name, key.bytes.name, sizeof key.bytes.name);
    } else if (!key.exists || std::memcmp(name, key.bytes.name, sizeof key.bytes.name) != 0) {
        return unknown_key;
    }
    char digest[] = "SHA256";
    OSSL_PARAM parameters[] = {OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, 0), OSSL_PARAM_construct_end()};
    if (EVP_CipherInit_ex(cipher, EVP_aes_256_cbc(), nullptr, key.bytes.cipher, iv, is_new) != 1 ||
        EVP_MAC_init(mac, key.bytes.mac, sizeof key.bytes.mac, parameters) != 1) {
        return failure;
    }
    // Clients use a ticket of TLS 1.3 only once.
    return !is_new && SSL_version(ssl) == TLS1_3_VERSION ? success_with_new_ticket : success;
}

}  // namespace

bool starling_use_ticket_key(SSL_CTX *context) {
    auto key = new TicketKey;
    if (SSL_CTX_set_ex_data(context, key_index(), key) == 1) return SSL_CTX_set_tlsext_ticket_key_evp_cb(context, prepare_ticket) == 1;
    delete key;
    return false;
}

void starling_tls_erase_ticket_key(starling_tls *tls) {
    if (TicketKey *key = key_of(tls->context)) key->erase();
}
