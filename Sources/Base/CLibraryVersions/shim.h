#pragma once

// The versions of the libraries that only their wrappers may call. The texts are static.

// CStarlingSockets defines these.
const char *starling_libuv_version(void);
const char *starling_openssl_version(void);
const char *starling_boost_version(void);

/// CCurl defines this. It loads libcurl, and returns a text such as `libcurl/7.88.1 OpenSSL/3.0.15`; null if libcurl is missing.
const char *starling_curl_version(void);
