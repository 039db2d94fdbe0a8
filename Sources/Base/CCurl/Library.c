#include "CCurl.h"
#include "Library.h"

#include <dlfcn.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <unistd.h>

struct starling_curl starling_curl;

// By default OpenSSL frees its state when the process exits, while other threads may still use it. Only its first initialization can prevent that.
__attribute__((constructor)) static void keep_openssl_at_exit(void) { OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL); }

static int find_functions(void *library) {
#define FIND(name) (*(void **)&starling_curl.name = dlsym(library, "curl_" #name))
    return FIND(global_init) && FIND(easy_init) && FIND(easy_setopt) && FIND(easy_getinfo) && FIND(easy_perform)
        && FIND(easy_reset) && FIND(easy_cleanup) && FIND(easy_strerror) && FIND(slist_append) && FIND(slist_free_all)
        && FIND(multi_init)
        && FIND(multi_setopt) && FIND(multi_add_handle) && FIND(multi_remove_handle) && FIND(multi_perform)
        && FIND(multi_poll) && FIND(multi_wakeup) && FIND(multi_info_read) && FIND(multi_cleanup);
#undef FIND
}

// dlopen gives the reason of a failure only as text.
static bool has_free_descriptor(void) {
    int descriptor = eventfd(0, EFD_CLOEXEC);
    if (descriptor >= 0) close(descriptor);
    return descriptor >= 0;
}

// A failure is not remembered, so that an operator can install libcurl without restarting the server.
int starling_curl_load(void) {
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static int is_loaded;
    pthread_mutex_lock(&lock);
    if (!is_loaded) {
        void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
        is_loaded = library && find_functions(library) && starling_curl.global_init(CURL_GLOBAL_DEFAULT) == 0;
        starling_curl.shares_openssl = is_loaded && dlsym(library, "SSL_CTX_new") == (void *)SSL_CTX_new;
    }
    int result = is_loaded ? starling_curl_ok : has_free_descriptor() ? starling_curl_missing : starling_curl_no_memory;
    pthread_mutex_unlock(&lock);
    return result;
}

void starling_block_sigpipe(void) {
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &signals, NULL);
}
