#include "loop.hpp"

#include <pthread.h>

#include <csignal>

namespace {

constexpr size_t thread_name_bytes = 15;

thread_local const starling_loop *current;

void do_work(uv_prepare_t *handle) {
    auto loop = static_cast<starling_loop *>(handle->data);
    if (loop->work(loop->context)) {
        uv_idle_start(&loop->no_wait, [](uv_idle_t *) {});
    } else {
        uv_idle_stop(&loop->no_wait);
    }
    // libuv computes from its clock how long it may wait for the next timer.
    uv_update_time(&loop->uv);
}

void *run(void *argument) {
    auto loop = static_cast<starling_loop *>(argument);
    current = loop;
    // Other code may restore the default action of SIGPIPE. Writes to closed sockets must still not end the process.
    sigset_t blocked;
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
    uv_run(&loop->uv, UV_RUN_DEFAULT);
    return nullptr;
}

}  // namespace

starling_loop *starling_loop_new(int *error) {
    std::signal(SIGPIPE, SIG_IGN);
    auto loop = new starling_loop{};
    *error = -uv_loop_init(&loop->uv);
    if (*error != 0) {
        delete loop;
        return nullptr;
    }
    // These calls need no further descriptor, so they cannot fail.
    uv_async_init(&loop->uv, &loop->waker, nullptr);
    uv_idle_init(&loop->uv, &loop->no_wait);
    uv_check_init(&loop->uv, &loop->after_wait);
    loop->after_wait.data = loop;
    uv_prepare_init(&loop->uv, &loop->before_wait);
    loop->before_wait.data = loop;
    uv_prepare_start(&loop->before_wait, do_work);
    return loop;
}

int starling_loop_start(starling_loop *loop, const char *name, starling_loop_work work, void *context) {
    loop->work = work;
    loop->context = context;
    pthread_t thread;
    if (int error = pthread_create(&thread, nullptr, run, loop)) return error;
    // These calls are safe only because the thread of a loop never ends.
    pthread_setname_np(thread, std::string(name).substr(0, thread_name_bytes).c_str());
    pthread_detach(thread);
    return 0;
}

bool starling_loop_is_current(const starling_loop *loop) { return loop == current; }

void starling_loop_wake(starling_loop *loop) { uv_async_send(&loop->waker); }

void starling_loop_call_later(starling_loop *loop, uint64_t milliseconds, void (*fire)(void *), void *context) {
    struct Call {
        uv_timer_t timer;
        void (*fire)(void *);
        void *context;
    };
    auto call = new Call{{}, fire, context};
    uv_timer_init(&loop->uv, &call->timer);
    call->timer.data = call;
    start_timer(&call->timer, milliseconds, [](uv_timer_t *timer) {
        auto call = static_cast<Call *>(timer->data);
        call->fire(call->context);
        uv_close(as_handle(timer), [](uv_handle_t *closed) { delete static_cast<Call *>(closed->data); });
    });
}
