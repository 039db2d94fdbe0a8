// Beast gets only complete lines, whose ends and lengths this file has checked. So the result does not depend on how the
// bytes were split, and no line can end at another place than it does for a proxy (RFC 9112, 2.2 and 5.2).

#include <algorithm>
#include <cctype>
#include <optional>

#include "http_message.hpp"

struct starling_http_parser {
    starling_http_parser(bool parses_responses, starling_http_limits limits)
        : parses_responses(parses_responses), limits(limits) {}

    starling_http_step next(std::string_view bytes) {
        size_t used = 0;
        while (true) {
            auto step = advance(bytes.substr(used));
            if (step.event) return {*step.event, used + step.used, used};
            used += step.used;
        }
    }

    /// Null between messages, so that an idle connection needs little memory.
    std::unique_ptr<HTTPMessage> message;

private:
    enum class Expecting { message, first_line, fields, data, chunk_end, chunk_size, trailers, end };
    using Outcome = HTTPMessage::Outcome;

    struct Step {
        /// Empty if parsing goes on.
        std::optional<starling_http_event> event;
        size_t used = 0;
    };

    const bool parses_responses;
    const starling_http_limits limits;
    Expecting expecting = Expecting::message;
    /// The line ends before the head. They count toward its limit.
    size_t skipped = 0;
    // A section is a head, or all that lies between the data of two chunks, or the last chunk with its trailers. Its bytes
    // stay unused until it is complete. These offsets count from its first byte.
    size_t checked = 0, line_start = 0, parsed = 0;

    Step advance(std::string_view bytes) {
        switch (expecting) {
        case Expecting::message: return begin_message(bytes);
        case Expecting::data: return take_data(bytes);
        case Expecting::end:
            message.reset();
            expecting = Expecting::message;
            return {STARLING_HTTP_END};
        default:
            if (auto obstacle = check_line(bytes)) return {obstacle};
            return take_line(bytes.substr(0, checked));
        }
    }

    /// Some clients send an empty line after a body.
    Step begin_message(std::string_view bytes) {
        size_t count = std::min(bytes.find_first_not_of("\r\n"), bytes.size());
        skipped += count;
        if (skipped > limits.head_bytes) return {STARLING_HTTP_TOO_LARGE};
        if (count == bytes.size()) return {STARLING_HTTP_NEEDS_MORE, count};
        message = HTTPMessage::make(parses_responses, limits);
        expecting = Expecting::first_line;
        return {std::nullopt, count};
    }

    /// Moves `checked` past the end of the current line, or returns the reason why it cannot.
    std::optional<starling_http_event> check_line(std::string_view bytes) {
        size_t end = std::min(bytes.size(), limits.head_bytes - skipped);
        size_t index = checked;
        if (index == line_start && index < end) {
            char first = bytes[index];
            bool is_folded = first == ' ' || first == '\t';
            if (is_folded || (expecting == Expecting::chunk_end && first != '\r')) return STARLING_HTTP_MALFORMED;
        }
        auto is_text = [](unsigned char byte) { return byte >= ' ' ? byte != 0x7f : byte == '\t'; };
        while (index < end && is_text(bytes[index])) index++;
        checked = index;
        if (index < end && bytes[index] != '\r') return STARLING_HTTP_MALFORMED;
        if (index + 1 >= end) return bytes.size() > end ? STARLING_HTTP_TOO_LARGE : STARLING_HTTP_NEEDS_MORE;
        if (bytes[index + 1] != '\n') return STARLING_HTTP_MALFORMED;
        checked += 2;
        return std::nullopt;
    }

    /// Beast also accepts white space after a chunk's size, and any number of zeros before it. Other parsers do not.
    static bool has_plain_size(std::string_view line) {
        constexpr size_t most_digits = 16;
        size_t digits = 0;
        while (std::isxdigit(static_cast<unsigned char>(line[digits]))) digits++;
        return digits > 0 && digits <= most_digits && (line[digits] == ';' || line[digits] == '\r');
    }

    static bool is_last_chunk(std::string_view line) {
        char after_zeros = line[line.find_first_not_of('0')];
        return after_zeros == ';' || after_zeros == '\r';
    }

    /// The section's last line is new. It ends with CRLF.
    Step take_line(std::string_view section) {
        auto line = section.substr(line_start);
        bool is_empty = line.size() == 2;
        line_start = checked;
        if (expecting == Expecting::chunk_end) {
            expecting = Expecting::chunk_size;
            return {};
        }
        bool is_in_list = expecting == Expecting::fields || expecting == Expecting::trailers;
        if (is_in_list && !is_empty) return {};
        if (expecting == Expecting::chunk_size && !has_plain_size(line)) return {STARLING_HTTP_MALFORMED};
        auto outcome = message->parse(section, parsed);
        if (outcome == Outcome::too_large) return {STARLING_HTTP_TOO_LARGE};
        if (outcome == Outcome::malformed || (is_in_list && outcome == Outcome::needs_more)) return {STARLING_HTTP_MALFORMED};
        if (expecting == Expecting::first_line) {
            // Beast waits for more bytes if the line is too short to hold a version.
            if (parsed != section.size()) return {STARLING_HTTP_MALFORMED};
            expecting = Expecting::fields;
            return {};
        }
        if (expecting == Expecting::chunk_size && is_last_chunk(line)) {
            expecting = Expecting::trailers;
            return {};
        }
        return end_section(section.size());
    }

    Step end_section(size_t size) {
        if (parsed != size) return {STARLING_HTTP_MALFORMED};
        bool is_head = expecting == Expecting::fields;
        skipped = checked = line_start = parsed = 0;
        if (message->is_complete()) {
            expecting = Expecting::end;
        } else {
            expecting = is_head && message->is_chunked() ? Expecting::chunk_size : Expecting::data;
        }
        return {is_head ? std::optional(STARLING_HTTP_HEAD) : std::nullopt, size};
    }

    Step take_data(std::string_view bytes) {
        if (bytes.empty()) return {STARLING_HTTP_NEEDS_MORE};
        size_t count = 0;
        if (message->parse(bytes, count) != Outcome::progressed || count == 0) return {STARLING_HTTP_MALFORMED};
        if (message->is_complete()) {
            expecting = Expecting::end;
        } else if (message->is_chunked() && message->chunk_rest() == 0) {
            expecting = Expecting::chunk_end;
        }
        return {STARLING_HTTP_BODY, count};
    }
};

starling_http_parser *starling_http_parser_new(bool parses_responses, starling_http_limits limits) {
    return new starling_http_parser(parses_responses, limits);
}

starling_http_step starling_http_parse(starling_http_parser *parser, starling_bytes bytes) {
    return parser->next({static_cast<const char *>(bytes.start), bytes.count});
}

starling_http_head starling_http_parser_head(const starling_http_parser *parser) { return parser->message->head(); }

void starling_http_parser_free(starling_http_parser *parser) { delete parser; }
