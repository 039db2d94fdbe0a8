#pragma once

#include <memory>
#include <string_view>

#include "CStarlingSockets.h"

/// Beast's parser for one message. This interface keeps Beast's headers, which compile slowly, in one file.
class HTTPMessage {
public:
    enum class Outcome { progressed, needs_more, malformed, too_large };

    static std::unique_ptr<HTTPMessage> make(bool is_response, starling_http_limits limits);
    virtual ~HTTPMessage() = default;

    /// Parses the bytes from `offset` on, and moves it past those that were used. The head's ranges refer to `bytes`.
    virtual Outcome parse(std::string_view bytes, size_t &offset) = 0;
    virtual starling_http_head head() const = 0;
    virtual bool is_complete() const = 0;
    virtual bool is_chunked() const = 0;
    /// The number of bytes of the current chunk that have not been parsed.
    virtual uint64_t chunk_rest() const = 0;
};
