#pragma once

#include <openssl/types.h>

#include <array>
#include <string_view>

#include "loop.hpp"

struct starling_tls {
    SSL_CTX *context;
    bool is_client;
};

/// Gives a context a key for session tickets that can be erased. Returns false if memory is short.
bool starling_use_ticket_key(SSL_CTX *context);

/// The head, body and tail of one write.
using Parts = std::array<std::string_view, 3>;

/// A closed stream is deleted at the end of the loop's turn. So code that has called back can still test `is_usable`.
struct starling_stream {
    uv_tcp_t tcp;
    uv_timer_t timer;
    int closing_handles;
    starling_loop *loop;
    starling_stream_callbacks callbacks;
    void *context;

    uint64_t written;
    bool is_outgoing, is_connected, is_paused, is_yielding, has_input_ended, is_finished, has_dropped_write, has_failed, is_closed;

    SSL *ssl;
    /// The part of the loop's input buffer that OpenSSL has not read yet.
    std::string_view undecrypted;
    /// The number of replies of TLS itself that had to be queued since the queue was last empty.
    unsigned queued_tls_replies;
    bool is_secured;

    ~starling_stream();

    bool is_usable() const { return !has_failed && !is_closed; }
    void notify(starling_stream_event event, std::string_view bytes = {});
    /// Stops all reading and writing. The socket stays open, so that the owner can still ask what was acknowledged.
    void fail(int error, const char *reason = nullptr);
    void end_input();
    /// Writes to the socket, and queues the rest.
    void transmit(Parts parts);

    // stream_tls.cpp defines these.
    void decrypt(std::string_view bytes);
    void encrypt(Parts parts);
    void send_close_notify();
};

/// OpenSSL's callback that lets a stream's owner judge the peer's certificates.
int starling_verify_peer(X509_STORE_CTX *store, void *);
