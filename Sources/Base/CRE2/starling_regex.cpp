#include "starling_regex.h"

#include <re2/re2.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <string>
#include <unordered_map>

namespace {

/// The memory that RE2 may use for all kept patterns of a thread. A search only for a match uses about a third of it. There is room for one
/// pattern in each field of a template.
constexpr int64_t kept_bytes = 128 << 20;

/// Compiles a pattern with the least memory that leaves room for its table of states. A full table makes a search slower, but not its result different.
std::unique_ptr<re2::RE2> compile(const std::string &pattern) {
    re2::RE2::Options options;
    options.set_log_errors(false);
    options.set_never_capture(true);
    // A short pattern with few choices has few states.
    auto is_choice = [](char c) { return std::strchr(".[\\|?*+", c) != nullptr; };
    bool is_plain = pattern.size() <= 48 && pattern.find('{') == std::string::npos
        && std::count_if(pattern.begin(), pattern.end(), is_choice) <= 4;
    for (int64_t bytes = is_plain ? 256 << 10 : 2 << 20;; bytes *= 8) {
        options.set_max_mem(bytes);
        auto expression = std::make_unique<re2::RE2>(pattern, options);
        if (bytes >= 16 << 20 || expression->ok()) return expression;
    }
}

/// Of one thread.
struct Patterns {
    std::unordered_map<std::string, std::unique_ptr<re2::RE2>> compiled;
    const std::string *last_pattern = nullptr;
    const re2::RE2 *last = nullptr;
    int64_t bytes = 0;

    const re2::RE2 *find(const char *pattern, size_t length) {
        if (last_pattern && last_pattern->size() == length && std::memcmp(last_pattern->data(), pattern, length) == 0)
            return last;
        std::string key(pattern, length);
        auto found = compiled.find(key);
        if (found == compiled.end()) {
            auto expression = compile(key);
            if (bytes + expression->options().max_mem() > kept_bytes) {
                compiled.clear();
                bytes = 0;
            }
            bytes += expression->options().max_mem();
            found = compiled.emplace(key, std::move(expression)).first;
        }
        last_pattern = &found->first;
        last = found->second.get();
        return last;
    }
};

}  // namespace

extern "C" int starling_regex_matches(const char *pattern, size_t pattern_length, const char *text, size_t text_length) {
    thread_local Patterns patterns;
    const re2::RE2 *expression = patterns.find(pattern ? pattern : "", pattern_length);
    if (!expression->ok()) return -1;
    return re2::RE2::PartialMatch(re2::StringPiece(text ? text : "", text_length), *expression) ? 1 : 0;
}
