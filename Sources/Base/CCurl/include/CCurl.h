#ifndef CCURL_H
#define CCURL_H

// Sends mail and HTTP requests with libcurl. libcurl is loaded at its first use, because its many libraries would slow every start of the program.

#include "CurlHTTP.h"
#include "CurlMail.h"
#include "CurlTrust.h"

/// Results of mails and transfers. Those from 0 are libcurl's.
enum {
    /// libcurl does not use the same OpenSSL as this program.
    starling_curl_other_tls = -2,
    starling_curl_missing = -1,
    starling_curl_ok = 0,
    starling_curl_unknown_protocol = 1,
    starling_curl_unknown_host = 6,
    starling_curl_no_connection = 7,
    starling_curl_bad_response = 8,
    starling_curl_short_response = 18,
    starling_curl_no_memory = 27,
    starling_curl_timeout = 28,
    starling_curl_failed_handshake = 35,
    starling_curl_aborted = 42,
    starling_curl_unknown_option = 48,
    starling_curl_no_response = 52,
    starling_curl_failed_send = 55,
    starling_curl_failed_receive = 56,
    starling_curl_untrusted_certificate = 60,
    starling_curl_bad_encoding = 61,
    starling_curl_no_tls = 64,
    starling_curl_failed_rewind = 65,
    starling_curl_login_denied = 67,
    starling_curl_bad_authority = 77,
    starling_curl_too_large = 100,
};

#endif
