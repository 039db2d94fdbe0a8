import BlogText
import WebBasics

/// The name or URL of a remote actor or post, as people copy or type it.
package enum RemoteAddress: Hashable, Sendable {
    /// A full name, such as `bea@b.example`.
    case name(String)
    /// The URL of a profile or post. It may be that of a page or of a document.
    case url(String)

    /// The host that would be asked.
    package var host: String {
        switch self {
        case .name(let name): String(name.drop { $0 != "@" }.dropFirst())
        case .url(let url): RemotePerson.host(of: url)
        }
    }

    /// The full name in the URL of a profile: `bea@b.example` for `https://b.example/@bea`. The name under which others
    /// know the person may have another host. Nil for the URLs of posts, unless another instance shows them with their
    /// author's full name.
    package var suggestedName: String? {
        guard case .url(let url) = self else { return nil }
        let parts = url.dropFirst(8).prefix { $0 != "?" }.split(separator: "/").dropFirst()
        if let name = parts.lazy.compactMap({ Self.fullName($0) }).first { return name }
        let name = parts.count == 2 && parts.first == "users" ? parts.last : parts.count == 1 ? parts.first : nil
        guard let name, parts.count == 2 || name.hasPrefix("@") else { return nil }
        return Handle(user: String(name.drop { $0 == "@" }), host: host)?.description
    }

    private static let maximumBytes = 2_048

    /// - Returns: nil for other text, such as the words of a search, and for addresses of this site.
    package init?(_ text: String, at site: SiteAddress) {
        guard text.utf8.count <= Self.maximumBytes else { return nil }
        let text = Self.withoutSigns(text)
        guard !text.isEmpty, !text.contains(where: \.isWhitespace) else { return nil }
        let address =
            Handle(written: text).map { RemoteAddress.name($0.description) } ?? Self.writtenURL(text, at: site)
        guard let address, !site.owns(address.host) else { return nil }
        self = address
    }

    // MARK: - Punctuation around an address

    private static let openingSigns = Set("<([{\"'`*“”„«»‹›‘’")
    private static let closingSigns = Set(">\"'`*“”„«»‹›‘’.,;:!?…|")
    private static let brackets = ["()", "[]", "{}"].map { Array($0.utf8) }

    /// Removes invisible characters, which many apps copy with a name, and signs that belong to the sentence around the address.
    private static func withoutSigns(_ text: String) -> Substring {
        let visible = text.unicodeScalars.filter { scalar in
            !scalar.properties.isDefaultIgnorableCodePoint
                && (scalar.properties.generalCategory != .control || scalar.properties.isWhitespace)
        }
        let plain = String(visible)
        var rest = plain.drop { $0.isWhitespace || openingSigns.contains($0) }
        while let last = rest.last {
            // Pairs of brackets belong to the address, as in `/Mercury_(planet)`.
            let isUnpaired = brackets.contains { pair in
                last.asciiValue == pair[1] && rest.utf8.count { $0 == pair[1] } > rest.utf8.count { $0 == pair[0] }
            }
            guard last.isWhitespace || closingSigns.contains(last) || isUnpaired else { break }
            rest.removeLast()
        }
        return rest
    }

    // MARK: - Names

    /// The full name in a part of a path, such as `@bea@b.example`.
    private static func fullName(_ part: Substring) -> String? {
        let plain = part.replacing("%40", with: "@")
        return plain.dropFirst().contains("@") ? Handle(written: plain)?.description : nil
    }

    // MARK: - URLs

    private static let schemes = ["https://", "http://", "web+ap://"]
    /// Parts of a profile that Mastodon shows as pages of their own.
    private static let tabs: Set<Substring> = ["with_replies", "media", "featured", "followers", "following", "tagged"]
    /// The same for parts of a post.
    private static let postTabs: Set<Substring> = ["reblogs", "favourites", "quotes", "embed"]
    /// The paths of people and posts at common instances begin with these. Without a scheme, other text with slashes is
    /// no address.
    private static let folders: Set<Substring> = [
        "users", "u", "c", "profile", "author", "notes", "notice", "objects", "posts", "p", "w", "web", "deck",
    ]

    private static func writtenURL(_ text: Substring, at site: SiteAddress) -> RemoteAddress? {
        let scheme = schemes.first { text.lowercased().hasPrefix($0) }
        let rest = text.dropFirst(scheme?.count ?? 0)
        var written = rest.prefix { !"/?#".contains($0) }
        let target = rest[written.endIndex...].prefix { $0 != "#" }
        if written.hasSuffix(":443") { written = written.dropLast(4) }
        guard let host = Handle.host(written: written), host != site.host else { return nil }
        var parts = target.prefix { $0 != "?" }.split(separator: "/")
        guard scheme != nil || parts.first?.hasPrefix("@") == true || parts.count > 1 && folders.contains(parts[0])
        else { return nil }
        // Mastodon's app for browsers has addresses of its own.
        if parts.count > 1, ["web", "deck"].contains(parts[0]), parts[1].hasPrefix("@") { parts.removeFirst() }
        if parts.count > 1, parts[0].hasPrefix("@"), tabs.contains(parts[1]) { parts.removeSubrange(1...) }
        if parts.count == 3, parts[0].hasPrefix("@"), postTabs.contains(parts[2]) { parts.removeLast() }
        // Another instance shows this profile.
        if let last = parts.last, let name = fullName(last) { return .name(name) }
        // Other instances may need the query, and the slash at the end.
        let isPlain = parts.first?.hasPrefix("@") == true || parts.first == "users"
        let path = isPlain ? "/" + parts.joined(separator: "/") : target.hasPrefix("/") ? String(target) : "/\(target)"
        let url = "https://\(host)\(RemoteURL.encoded(path))"
        return RemoteURL.isValid(url) ? .url(url) : nil
    }
}

extension RemoteURL {
    /// Percent-encodes the bytes that no URL may contain, such as letters of other scripts.
    static func encoded(_ path: String) -> String {
        PercentCoding.encode(path, keeping: isAllowed)
    }
}
