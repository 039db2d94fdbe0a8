#include <openssl/err.h>
#include <openssl/ssl.h>

#include <cerrno>
#include <vector>

#include "stream.hpp"

namespace {

/// A long write goes to the socket in portions of this size, so that the loop's buffer stays small.
constexpr size_t portion_bytes = 64 << 10;
/// TLS replies to some messages by itself. A peer that sends those and never reads must not fill the write queue.
constexpr unsigned queued_tls_replies_limit = 64;

starling_stream *stream_of(BIO *bio) { return static_cast<starling_stream *>(BIO_get_data(bio)); }

int read_input(BIO *bio, char *target, size_t room, size_t *count) {
    auto &input = stream_of(bio)->undecrypted;
    BIO_clear_retry_flags(bio);
    if (input.empty()) BIO_set_retry_read(bio);
    *count = input.copy(target, room);
    input.remove_prefix(*count);
    return *count > 0;
}

int write_output(BIO *bio, const char *bytes, size_t count, size_t *taken) {
    stream_of(bio)->loop->encrypted.append(bytes, count);
    *taken = count;
    return 1;
}

/// A BIO that uses the loop's buffers. OpenSSL's memory BIOs would keep two buffers for each stream.
BIO *new_bio(starling_stream *stream) {
    static BIO_METHOD *const method = [] {
        auto made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "starling stream");
        if (!made) return made;
        BIO_meth_set_read_ex(made, read_input);
        BIO_meth_set_write_ex(made, write_output);
        BIO_meth_set_ctrl(made, [](BIO *, int command, long, void *) -> long { return command == BIO_CTRL_FLUSH; });
        return made;
    }();
    auto bio = method ? BIO_new(method) : nullptr;
    if (!bio) return nullptr;
    BIO_set_data(bio, stream);
    BIO_set_init(bio, 1);
    return bio;
}

/// `SSL_get_error` reads the thread's queue of errors, in which other code may have left some.
void clear_errors() {
    if (ERR_peek_error() != 0) ERR_clear_error();
}

void fail_with_tls_error(starling_stream *stream) {
    const char *reason = ERR_reason_error_string(ERR_peek_error());
    ERR_clear_error();
    stream->fail(EPROTO, reason);
}

void flush(starling_stream *stream) {
    if (!stream->is_finished) stream->transmit({stream->loop->encrypted});
    stream->loop->encrypted.clear();
}

/// Sends the output that OpenSSL produced while it read.
void flush_reply(starling_stream *stream) {
    if (stream->loop->encrypted.empty()) return;
    flush(stream);
    stream->queued_tls_replies = starling_stream_unsent(stream) > 0 ? stream->queued_tls_replies + 1 : 0;
    if (stream->queued_tls_replies > queued_tls_replies_limit) stream->fail(EPROTO, "the peer does not read the replies of TLS");
}

void encrypt_record(starling_stream *stream, std::string_view text) {
    if (text.empty() || !stream->is_usable()) return;
    size_t count;
    // The BIO takes all bytes, so the write is never partial.
    if (SSL_write_ex(stream->ssl, text.data(), text.size(), &count) != 1) fail_with_tls_error(stream);
    if (stream->loop->encrypted.size() >= portion_bytes) flush(stream);
}

/// Continues the handshake, or decrypts one record. Returns whether more can be done without new input.
bool advance(starling_stream *stream) {
    auto &text = stream->loop->decrypted;
    size_t count = 0;
    clear_errors();
    int result = stream->is_secured ? SSL_read_ex(stream->ssl, text, sizeof text, &count) : SSL_do_handshake(stream->ssl);
    int outcome = SSL_get_error(stream->ssl, result);
    // After an error, the reply is the alert that tells the peer why.
    flush_reply(stream);
    switch (outcome) {
    case SSL_ERROR_NONE:
        if (stream->is_secured) {
            stream->notify(STARLING_STREAM_RECEIVED, {text, count});
        } else {
            stream->is_secured = true;
            stream->notify(STARLING_STREAM_SECURED);
        }
        // OpenSSL does not read ahead, and the buffer takes a whole record. So nothing is left inside OpenSSL.
        return !stream->undecrypted.empty();
    case SSL_ERROR_WANT_READ: return !stream->undecrypted.empty();
    case SSL_ERROR_ZERO_RETURN: stream->end_input(); return false;
    default: fail_with_tls_error(stream); return false;
    }
}

}  // namespace

starling_stream::~starling_stream() { SSL_free(ssl); }

void starling_stream::decrypt(std::string_view bytes) {
    undecrypted = bytes;
    while (is_usable() && advance(this)) {}
    undecrypted = {};
}

void starling_stream::encrypt(Parts parts) {
    auto &joined = loop->unencrypted;
    clear_errors();
    for (auto part : parts) {
        while (!part.empty()) {
            auto piece = part.substr(0, tls_record_bytes - joined.size());
            part.remove_prefix(piece.size());
            if (piece.size() == tls_record_bytes) {
                encrypt_record(this, piece);
            } else if (joined.append(piece).size() == tls_record_bytes) {
                encrypt_record(this, joined);
                joined.clear();
            }
        }
    }
    encrypt_record(this, joined);
    joined.clear();
    flush(this);
}

void starling_stream::send_close_notify() {
    if (!is_secured || !is_usable()) return;
    SSL_shutdown(ssl);
    clear_errors();
    flush(this);
}

void starling_stream_start_tls(starling_stream *stream, const starling_tls *tls) {
    if (!stream->is_usable()) return;
    if (stream->ssl) return stream->fail(EALREADY);
    if (!stream->is_connected) return stream->fail(ENOTCONN);
    stream->ssl = SSL_new(tls->context);
    auto bio = stream->ssl ? new_bio(stream) : nullptr;
    if (!bio) return stream->fail(ENOMEM);
    SSL_set_bio(stream->ssl, bio, bio);
    if (!tls->is_client) return SSL_set_accept_state(stream->ssl);
    SSL_set_connect_state(stream->ssl);
    // Without input, this only sends the first message, and causes no event.
    advance(stream);
}

int starling_verify_peer(X509_STORE_CTX *store, void *) {
    auto ssl = static_cast<SSL *>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
    auto stream = stream_of(SSL_get_rbio(ssl));
    // The list begins with the peer's own certificate, whose key must sign the handshake.
    auto shown = X509_STORE_CTX_get0_untrusted(store);
    std::vector<starling_bytes> chain;
    bool is_trusted = sk_X509_num(shown) > 0;
    for (int index = 0; is_trusted && index < sk_X509_num(shown); index++) {
        unsigned char *der = nullptr;
        int count = i2d_X509(sk_X509_value(shown, index), &der);
        is_trusted = count > 0;
        if (is_trusted) chain.push_back({der, static_cast<size_t>(count)});
    }
    is_trusted = is_trusted && stream->callbacks.verify(stream->context, chain.data(), chain.size());
    for (auto der : chain) OPENSSL_free(const_cast<void *>(der.start));
    clear_errors();
    if (!is_trusted) X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED);
    return is_trusted;
}
