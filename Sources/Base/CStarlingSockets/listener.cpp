#include <cerrno>

#include "loop.hpp"

/// `uv_listen` does not fit, because it binds each connection to the listener's loop.
struct starling_listener {
    uv_poll_t poll;
    uv_timer_t retry;
    int closing_handles;
    int descriptor;
    starling_listener_callbacks callbacks;
    void *context;
};

namespace {

/// A flood of connections must not keep the loop from its other sockets.
constexpr int accepts_per_turn = 4096;
constexpr uint64_t retry_milliseconds = 100;

/// Whether an error of `accept` concerns only one connection. See accept(2).
bool spares_other_connections(int error) {
    for (int known : {EINTR, ECONNABORTED, EPROTO, ENETDOWN, ENETUNREACH, EHOSTDOWN, EHOSTUNREACH, ENONET}) {
        if (error == known) return true;
    }
    return false;
}

void accept_waiting(uv_poll_t *poll, int status, int);

/// The socket stays readable while the process has no free descriptor, so the loop would spin without a pause.
void pause_after(starling_listener *listener, int error) {
    uv_poll_stop(&listener->poll);
    start_timer(&listener->retry, retry_milliseconds, [](uv_timer_t *timer) {
        auto listener = static_cast<starling_listener *>(timer->data);
        starling_listener_resume(listener);
        // Without a free descriptor, `accept` fails even if no client waits. So the failures go on for as long as the shortage does.
        accept_waiting(&listener->poll, 0, 0);
    });
    listener->callbacks.failed(listener->context, error);
}

void accept_waiting(uv_poll_t *poll, int status, int) {
    auto listener = static_cast<starling_listener *>(poll->data);
    if (status < 0) return pause_after(listener, -status);
    for (int attempt = 0; attempt < accepts_per_turn; attempt++) {
        sockaddr_storage storage{};
        socklen_t length = sizeof storage;
        auto peer = reinterpret_cast<sockaddr *>(&storage);
        int descriptor = accept4(listener->descriptor, peer, &length, SOCK_NONBLOCK | SOCK_CLOEXEC);
        if (descriptor < 0) {
            if (errno == EAGAIN) return;
            if (!spares_other_connections(errno)) return pause_after(listener, errno);
        } else if (!listener->callbacks.accepted(listener->context, descriptor, peer)) {
            uv_poll_stop(poll);
            return;
        }
    }
}

}  // namespace

starling_listener *starling_listener_new(starling_loop *loop, int descriptor, starling_listener_callbacks callbacks,
                                         void *context, int *error) {
    auto listener = new starling_listener{{}, {}, 0, descriptor, callbacks, context};
    // This also makes the socket non-blocking.
    *error = -uv_poll_init_socket(&loop->uv, &listener->poll, descriptor);
    if (*error != 0) {
        delete listener;
        return nullptr;
    }
    uv_timer_init(&loop->uv, &listener->retry);
    listener->poll.data = listener;
    listener->retry.data = listener;
    starling_listener_resume(listener);
    return listener;
}

void starling_listener_resume(starling_listener *listener) {
    uv_timer_stop(&listener->retry);
    if (!uv_is_active(as_handle(&listener->poll))) uv_poll_start(&listener->poll, UV_READABLE, accept_waiting);
}

void starling_listener_close(starling_listener *listener) {
    close_and_delete(listener, as_handle(&listener->poll), as_handle(&listener->retry));
}
