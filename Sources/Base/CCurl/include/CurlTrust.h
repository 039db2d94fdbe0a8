#ifndef CURL_TRUST_H
#define CURL_TRUST_H

/// A set of trusted authorities. Many threads and connections may share it.
typedef struct starling_trust starling_trust;

/// Returns NULL if memory or file descriptors are short. Parts that are missing or damaged are left out.
/// - Parameters:
///   - list: the path of a PEM file, or an empty string.
///   - folder: a folder with single certificates under OpenSSL's hashed names. They are read when they are needed.
///   - extra: one more certificate as PEM, or an empty string.
starling_trust *starling_trust_make(const char *list, const char *folder, const char *extra);

/// Connections that use the authorities keep them until they close.
void starling_trust_release(starling_trust *trust);

/// libcurl's `CURLOPT_SSL_CTX_FUNCTION`: applies the authorities and Starling's TLS settings to a new connection.
/// - Parameter trust: NULL to keep the authorities that libcurl's own options name.
int starling_trust_apply(void *handle, void *ssl_context, void *trust);

#endif
