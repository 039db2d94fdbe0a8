#pragma once

#include <uv.h>

#include <string>

#include "CStarlingSockets.h"

/// The most plain text that one TLS record holds (RFC 8446, 5.1).
constexpr size_t tls_record_bytes = 16 << 10;

struct starling_loop {
    uv_loop_t uv;
    uv_async_t waker;
    uv_prepare_t before_wait;
    /// libuv does not wait while an idle handle is active.
    uv_idle_t no_wait;
    starling_loop_work work;
    void *context;

    // The streams of a loop share these buffers, so that an idle stream needs none.
    char input[64 << 10];
    char decrypted[tls_record_bytes];
    /// Small parts of one write, which are joined into one TLS record.
    std::string unencrypted;
    /// OpenSSL's output. A stream empties it before any other stream runs.
    std::string encrypted;
};

template <class Handle> uv_handle_t *as_handle(Handle *handle) { return reinterpret_cast<uv_handle_t *>(handle); }

/// Starts a timer that fires once, and never early.
inline void start_timer(uv_timer_t *timer, uint64_t milliseconds, uv_timer_cb fire) {
    // libuv's clock is as old as the loop's turn, and is rounded down to milliseconds.
    uv_update_time(timer->loop);
    uv_timer_start(timer, fire, milliseconds + 1, 0);
}

/// Closes two handles of an object, and deletes the object when libuv has finished with both.
template <class Owner> void close_and_delete(Owner *owner, uv_handle_t *first, uv_handle_t *second) {
    owner->closing_handles = 2;
    for (auto handle : {first, second}) {
        uv_close(handle, [](uv_handle_t *closed) {
            auto owner = static_cast<Owner *>(closed->data);
            if (--owner->closing_handles == 0) delete owner;
        });
    }
}
