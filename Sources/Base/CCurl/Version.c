#include <dlfcn.h>
#include <stddef.h>

// The module CLibraryVersions declares this function. The library stays loaded, because the text is in its memory.
const char *starling_curl_version(void) {
    void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
    const char *(*version)(void) = NULL;
    if (library) *(void **)&version = dlsym(library, "curl_version");
    return version ? version() : NULL;
}
