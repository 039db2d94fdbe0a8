#include "stream.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>

#include "tcp_info.hpp"

namespace {

uv_stream_t *socket_of(starling_stream *stream) { return reinterpret_cast<uv_stream_t *>(&stream->tcp); }
template <class Handle> starling_stream *stream_of(Handle *handle) { return static_cast<starling_stream *>(handle->data); }
std::string_view view(starling_bytes bytes) { return {static_cast<const char *>(bytes.start), bytes.count}; }

void update_reading(starling_stream *stream);

/// Pauses reading until the loop's next turn. Otherwise libuv would read up to 32 buffers of one stream before it serves another.
void yield(starling_stream *stream) {
    stream->is_yielding = true;
    update_reading(stream);
    stream->loop->yielding.push_back(stream);
    // libuv calls this after all reads of the turn, and before it deletes the streams that were closed meanwhile.
    uv_check_start(&stream->loop->after_wait, [](uv_check_t *check) {
        auto &yielding = static_cast<starling_loop *>(check->data)->yielding;
        for (auto stream : yielding) {
            stream->is_yielding = false;
            if (stream->is_usable()) update_reading(stream);
        }
        yielding.clear();
        uv_check_stop(check);
    });
}

void did_read(uv_stream_t *socket, ssize_t count, const uv_buf_t *buffer) {
    auto stream = stream_of(socket);
    if (count == UV_EOF) return stream->end_input();
    if (count < 0) return stream->fail(static_cast<int>(-count));
    if (count == 0) return;
    std::string_view bytes(buffer->base, static_cast<size_t>(count));
    if (!stream->ssl) stream->notify(STARLING_STREAM_RECEIVED, bytes);
    // This is no `else`, because the owner may have just recognized the bytes as the start of TLS.
    if (stream->ssl) stream->decrypt(bytes);
    if (bytes.size() == buffer->len && stream->is_usable()) yield(stream);
}

void update_reading(starling_stream *stream) {
    if (!stream->is_connected) return;
    if (stream->is_paused || stream->is_yielding || stream->has_input_ended || !stream->is_usable()) {
        uv_read_stop(socket_of(stream));
        return;
    }
    auto lend_input = [](uv_handle_t *handle, size_t, uv_buf_t *buffer) {
        auto &input = stream_of(handle)->loop->input;
        *buffer = {input, sizeof input};
    };
    int result = uv_read_start(socket_of(stream), lend_input, did_read);
    if (result != 0 && result != UV_EALREADY) stream->fail(-result);
}

void did_connect(uv_connect_t *request, int result) {
    auto stream = stream_of(request->handle);
    delete request;
    if (result != 0) stream->fail(-result);
    if (!stream->is_usable()) return;
    stream->is_connected = true;
    update_reading(stream);
    stream->notify(STARLING_STREAM_CONNECTED);
}

struct QueuedWrite {
    uv_write_t request;
    std::string bytes;
};

void did_write(uv_write_t *request, int result) {
    auto stream = stream_of(request->handle);
    delete static_cast<QueuedWrite *>(request->data);
    if (result != 0) return stream->fail(-result);
    stream->notify(STARLING_STREAM_SENT);
}

void enqueue(starling_stream *stream, Parts parts, size_t skipped, size_t total) {
    auto write = std::make_unique<QueuedWrite>();
    write->request.data = write.get();
    write->bytes.reserve(total - skipped);
    for (auto part : parts) {
        size_t start = std::min(skipped, part.size());
        write->bytes += part.substr(start);
        skipped -= start;
    }
    uv_buf_t buffer{write->bytes.data(), write->bytes.size()};
    if (int result = uv_write(&write->request, socket_of(stream), &buffer, 1, did_write)) return stream->fail(-result);
    write.release();
}

void reset(int descriptor) {
    linger at_once{1, 0};
    setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
    // A child process holds copies of all descriptors until its `exec`. Meanwhile, `close` alone would let the kernel go on sending.
    // Connecting to no address dissolves the connection for all copies: see connect(2).
    sockaddr nowhere{AF_UNSPEC, {}};
    connect(descriptor, &nowhere, sizeof nowhere);
}

}  // namespace

void starling_stream::notify(starling_stream_event event, std::string_view bytes) {
    if (is_usable()) callbacks.notify(context, event, {bytes.data(), bytes.size()});
}

void starling_stream::fail(int error, const char *reason) {
    if (!is_usable()) return;
    has_failed = true;
    update_reading(this);
    callbacks.failed(context, error, reason);
}

void starling_stream::end_input() {
    has_input_ended = true;
    update_reading(this);
    notify(STARLING_STREAM_INPUT_ENDED);
}

void starling_stream::transmit(Parts parts) {
    uv_buf_t buffers[std::tuple_size_v<Parts>];
    unsigned count = 0;
    size_t total = 0;
    for (auto part : parts) {
        if (!part.empty()) buffers[count++] = {const_cast<char *>(part.data()), part.size()};
        total += part.size();
    }
    if (total == 0 || !is_usable()) return;
    written += total;
    // While earlier bytes are queued, libuv takes nothing here. That keeps the order.
    int result = uv_try_write(socket_of(this), buffers, count);
    if (result < 0 && result != UV_EAGAIN) return fail(-result);
    size_t taken = static_cast<size_t>(std::max(result, 0));
    if (taken < total) enqueue(this, parts, taken, total);
}

starling_stream *starling_stream_new(starling_loop *loop, starling_stream_callbacks callbacks, void *context) {
    auto stream = new starling_stream{};
    stream->loop = loop;
    stream->callbacks = callbacks;
    stream->context = context;
    uv_tcp_init(&loop->uv, &stream->tcp);
    uv_timer_init(&loop->uv, &stream->timer);
    stream->tcp.data = stream;
    stream->timer.data = stream;
    // libuv sets the option when the stream gets its socket.
    uv_tcp_nodelay(&stream->tcp, 1);
    return stream;
}

void starling_stream_adopt(starling_stream *stream, int descriptor) {
    if (int result = uv_tcp_open(&stream->tcp, descriptor)) {
        close(descriptor);
        return stream->fail(-result);
    }
    stream->is_connected = true;
    update_reading(stream);
}

void starling_stream_connect(starling_stream *stream, const void *target) {
    auto address = static_cast<const sockaddr *>(target);
    stream->is_outgoing = true;
    auto request = new uv_connect_t;
    if (int result = uv_tcp_connect(request, &stream->tcp, address, did_connect)) {
        delete request;
        stream->fail(-result);
    }
}

void starling_stream_write(starling_stream *stream, starling_bytes head, starling_bytes body, starling_bytes tail) {
    Parts parts{view(head), view(body), view(tail)};
    if (stream->is_finished) {
        stream->fail(EPIPE);
    } else if (!stream->is_connected || (stream->ssl && !stream->is_secured)) {
        stream->fail(ENOTCONN);
    } else if (stream->ssl) {
        stream->encrypt(parts);
    } else {
        stream->transmit(parts);
    }
    if (stream->has_failed) stream->has_dropped_write = true;
}

size_t starling_stream_unsent(const starling_stream *stream) {
    return uv_stream_get_write_queue_size(reinterpret_cast<const uv_stream_t *>(&stream->tcp));
}

uint64_t starling_stream_written(const starling_stream *stream) {
    return stream->has_dropped_write ? UINT64_MAX : stream->written;
}

bool starling_stream_get_counts(const starling_stream *stream, starling_stream_counts *counts) {
    if (!starling_read_tcp_info(starling_stream_descriptor(stream), counts)) return false;
    // The kernel counts the SYN of an outgoing connection as a byte, and also a FIN.
    if (stream->is_outgoing && counts->acknowledged > 0) counts->acknowledged--;
    counts->acknowledged = std::min(counts->acknowledged, stream->written);
    return true;
}

int starling_stream_descriptor(const starling_stream *stream) {
    int descriptor;
    return uv_fileno(reinterpret_cast<const uv_handle_t *>(&stream->tcp), &descriptor) == 0 ? descriptor : -1;
}

void starling_stream_set_reading(starling_stream *stream, bool is_reading) {
    stream->is_paused = !is_reading;
    update_reading(stream);
}

void starling_stream_start_timer(starling_stream *stream, uint64_t milliseconds) {
    auto fire = [](uv_timer_t *timer) {
        auto stream = stream_of(timer);
        stream->callbacks.notify(stream->context, STARLING_STREAM_TIMER_FIRED, {});
    };
    start_timer(&stream->timer, milliseconds, fire);
}

void starling_stream_stop_timer(starling_stream *stream) { uv_timer_stop(&stream->timer); }

void starling_stream_finish(starling_stream *stream) {
    if (stream->is_finished || !stream->is_usable()) return;
    if (!stream->is_connected) return stream->fail(ENOTCONN);
    stream->send_close_notify();
    stream->is_finished = true;
    // A shutdown fails only if the connection is broken, which reading and writing report.
    auto request = new uv_shutdown_t;
    if (uv_shutdown(request, socket_of(stream), [](uv_shutdown_t *done, int) { delete done; }) != 0) delete request;
}

void starling_stream_close(starling_stream *stream, bool resets) {
    if (resets) {
        reset(starling_stream_descriptor(stream));
    } else if (!stream->is_finished && starling_stream_unsent(stream) == 0) {
        stream->send_close_notify();
    }
    stream->is_closed = true;
    close_and_delete(stream, as_handle(&stream->tcp), as_handle(&stream->timer));
}
