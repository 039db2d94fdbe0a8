import HTTPServer
import HTTPMessages
import Microblog

// Changes to lists and filters. The page's forms and apps send the same parameters.

extension UserList {
    /// Parameters that are missing leave the list as it is.
    package func changed(by form: Parameters) throws(APIError) -> UserList {
        var list = self
        if let title = form.untrimmedText("title") { list.title = title }
        if form["exclusive"] != nil { list.isExclusive = form.flag("exclusive") }
        if let name = form["replies_policy"], !name.isEmpty {
            guard let replies = Replies(rawValue: name) else {
                throw .invalid("'replies_policy' is followed, list or none, and not '\(name.prefix(32))'")
            }
            list.replies = replies
        }
        return list
    }
}

extension PostFilter {
    /// Parameters that are missing leave the filter as it is.
    package func changed(by form: Parameters, now: WallTime) throws(APIError) -> PostFilter {
        var filter = try placed(by: form, now: now)
        if let title = form.untrimmedText("title") { filter.title = title }
        if let name = form["filter_action"], !name.isEmpty {
            // Mastodon's documentation also calls it `blur_media`.
            guard let action = Action(rawValue: name == "blur_media" ? "blur" : name) else {
                throw .invalid("'filter_action' is warn, hide or blur, and not '\(name.prefix(32))'")
            }
            filter.action = action
        }
        for word in form.objects("keywords_attributes") ?? [] {
            let position = word["id"].flatMap { id in filter.words.firstIndex { String($0.id) == id } }
            guard position != nil || (word["id"] ?? "").isEmpty else {
                throw APIError(.notFound, "not-found", "Record not found")
            }
            let isGone = Parameters.isTrue(word["_destroy"] ?? "")
            let known = position.map { filter.words[$0] } ?? Word("", isWhole: true)
            let new = known.changed(to: word["keyword"], isWhole: word["whole_word"])
            if let position {
                filter.words.replaceSubrange(position...position, with: isGone ? [] : [new])
            } else if !isGone {
                filter.words.append(new)
            }
        }
        return filter
    }

    /// Reads where the filter applies, and for how long.
    package func placed(by form: Parameters, now: WallTime) throws(APIError) -> PostFilter {
        var filter = self
        let names = form.all("context")
        if !names.isEmpty {
            guard names.allSatisfy({ Place(rawValue: $0) != nil }) else {
                throw .invalid("Context None or invalid context supplied")
            }
            filter.places = Place.allCases.filter { names.contains($0.rawValue) }
        }
        if form.isNull("expires_in") { filter.end = nil }
        if form["expires_in"] != nil {
            let seconds = try form.number("expires_in")
            guard (0...Self.longestSeconds).contains(seconds ?? 0) else {
                throw .invalid("'expires_in' is a number of seconds, up to \(Self.longestSeconds), or empty")
            }
            filter.end = seconds.map { now + .seconds($0) }
        }
        return filter
    }

    /// A hundred years.
    private static let longestSeconds = 3_155_760_000
}

extension PostFilter.Word {
    package func changed(to text: String?, isWhole: String?) -> PostFilter.Word {
        .init(text ?? self.text, isWhole: isWhole.map(Parameters.isTrue) ?? self.isWhole, id: id)
    }
}

extension APIError {
    fileprivate static func invalid(_ why: String) -> APIError {
        APIError(.unprocessableContent, "invalid", "Validation failed: \(why)")
    }
}
