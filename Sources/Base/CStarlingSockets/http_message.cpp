// Input from the network must never end the process, whatever Beast assumes about it.
#define BOOST_DISABLE_ASSERTS

#include "http_message.hpp"

#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <vector>

namespace {

namespace http = boost::beast::http;
using boost::beast::error_code;
using boost::beast::string_view;

/// Browsers send fewer fields than this, so the list seldom grows.
constexpr size_t usual_fields = 24;

/// Beast 1.81's `iequals` may read one byte past both strings. That is safe here: a value is followed by CRLF, and a literal by NUL.
template <bool is_request> class BeastMessage final : public HTTPMessage, http::basic_parser<is_request> {
public:
    explicit BeastMessage(starling_http_limits limits) : limits(limits) {
        // The caller limits the head and the body.
        this->header_limit(UINT32_MAX);
        this->body_limit(boost::none);
        fields.reserve(usual_fields);
    }

    Outcome parse(std::string_view bytes, size_t &offset) override {
        origin = bytes.data();
        error_code error;
        offset += this->put(boost::asio::const_buffer(bytes.data() + offset, bytes.size() - offset), error);
        if (!error) return Outcome::progressed;
        if (error == http::error::need_more) return Outcome::needs_more;
        return error == http::error::header_limit ? Outcome::too_large : Outcome::malformed;
    }

    starling_http_head head() const override {
        bool keeps_alive = !says_close && (minor_version == 1 || says_keep_alive) && !this->need_eof();
        return {method, target, fields.data(), fields.size(), status, minor_version, keeps_alive, !this->is_done()};
    }

    bool is_complete() const override { return this->is_done(); }
    bool is_chunked() const override { return this->chunked(); }
    uint64_t chunk_rest() const override { return rest; }

private:
    const starling_http_limits limits;
    const char *origin = nullptr;
    starling_http_range method{}, target{};
    std::vector<starling_http_field> fields;
    int status = 0, minor_version = 0;
    bool has_framing = false, says_close = false, says_keep_alive = false;
    uint64_t rest = 0;

    /// Beast copies only folded values, which the caller has refused. So each part lies within the input.
    starling_http_range locate(string_view part, error_code &error) const {
        if (part.size() > limits.field_bytes) error = http::error::header_limit;
        if (part.empty()) return {};
        return {static_cast<uint32_t>(part.data() - origin), static_cast<uint32_t>(part.size())};
    }

    /// Beast accepts lists of lengths, repeated lengths and unknown codings. A proxy may find another end of such a body (RFC 9112, 6.3).
    void check_framing(http::field field, string_view value, error_code &error) {
        if (field != http::field::content_length && field != http::field::transfer_encoding) return;
        bool is_plain = field == http::field::content_length ? value.find_first_not_of("0123456789") == value.npos
                                                             : minor_version == 1 && boost::beast::iequals(value, "chunked");
        if (has_framing || !is_plain) error = http::error::bad_value;
        has_framing = true;
    }

    /// Beast ignores `close` in HTTP/1.0, and obeys `Proxy-Connection`. RFC 9112, 9.3 allows neither.
    void note_connection(string_view value) {
        for (auto option : http::opt_token_list(value)) {
            says_close |= boost::beast::iequals(option, "close");
            says_keep_alive |= boost::beast::iequals(option, "keep-alive");
        }
    }

    void on_request_impl(http::verb, string_view verb, string_view path, int version, error_code &error) override {
        method = locate(verb, error);
        target = locate(path, error);
        minor_version = version % 10;
    }

    void on_response_impl(int code, string_view, int version, error_code &) override {
        status = code;
        minor_version = version % 10;
    }

    void on_field_impl(http::field field, string_view name, string_view value, error_code &error) override {
        bool is_trailer = this->is_header_done();
        if (is_trailer) return;
        check_framing(field, value, error);
        if (field == http::field::connection) note_connection(value);
        if (fields.size() >= limits.fields) error = http::error::header_limit;
        fields.push_back({locate(name, error), locate(value, error)});
    }

    void on_chunk_header_impl(uint64_t size, string_view, error_code &) override { rest = size; }

    size_t on_chunk_body_impl(uint64_t, string_view part, error_code &) override {
        rest -= part.size();
        return part.size();
    }

    size_t on_body_impl(string_view part, error_code &) override { return part.size(); }
    void on_header_impl(error_code &) override {}
    void on_body_init_impl(const boost::optional<uint64_t> &, error_code &) override {}
    void on_finish_impl(error_code &) override {}
#if BOOST_VERSION >= 109000
    void on_trailer_field_impl(http::field, string_view, string_view, error_code &) override {}
#endif
};

}  // namespace

std::unique_ptr<HTTPMessage> HTTPMessage::make(bool is_response, starling_http_limits limits) {
    if (is_response) return std::make_unique<BeastMessage<false>>(limits);
    return std::make_unique<BeastMessage<true>>(limits);
}
