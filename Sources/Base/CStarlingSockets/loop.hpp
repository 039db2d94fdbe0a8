#pragma once

#include <uv.h>

#include <algorithm>
#include <string>
#include <vector>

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
    /// The streams that have read their share in this turn. `after_wait` lets them read again.
    std::vector<starling_stream *> yielding;
    uv_check_t after_wait;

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
    // The loop's clock is `uv_hrtime` at an earlier moment of this turn, rounded down to milliseconds. It must not be updated here:
    // libuv 1.44 runs timers until none is due, so timers that set themselves again could keep it from its sockets for ever.
    uint64_t now = std::max(uv_hrtime() / 1'000'000, uv_now(timer->loop));
    uv_timer_start(timer, fire, now - uv_now(timer->loop) + milliseconds + 1, 0);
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
