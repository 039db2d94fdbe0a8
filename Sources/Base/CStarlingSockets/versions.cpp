// The module CLibraryVersions declares these functions.

#include <openssl/crypto.h>
#include <uv.h>

#include <boost/version.hpp>

extern "C" {

const char *starling_libuv_version(void) { return uv_version_string(); }
const char *starling_openssl_version(void) { return OpenSSL_version(OPENSSL_VERSION_STRING); }
const char *starling_boost_version(void) { return BOOST_LIB_VERSION; }

}
