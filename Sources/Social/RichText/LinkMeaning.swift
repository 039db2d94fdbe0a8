/// Decides whether a link in HTML is a mention, a hashtag, an address or words that lead somewhere.
struct LinkMeaning {
    let mentions: [Mention]
    /// In lower case.
    let hashtags: Set<String>

    /// Ends the builder's open link.
    /// - Parameter isMention, isHashtag: whether the link's attributes say so.
    func endLink(to address: String, isMention: Bool, isHashtag: Bool, in builder: inout TextBuilder) {
        guard let words = builder.words(in: .link), !words.isEmpty else { return builder.end(.link) }
        // Some services write the sign before the link.
        let before = builder.bytes.dropLast(words.utf8.count).last.map { Character(Unicode.Scalar($0)) }
        let sign: Character? = [words.first, before].compactMap { $0 }.first { "@#".contains($0) }
        let name = words.drop { $0 == sign }
        // Mastodon lists a hashtag without its accents, and in some scripts without its vowels.
        let isWord = (1...200).contains(name.utf8.count) && !name.contains { $0.isWhitespace || $0 == "/" }
        if sign == "#", hashtags.contains(name.lowercased()) || isHashtag && isWord && !hashtags.isEmpty {
            builder.discard(.link, after: "#")
            builder.append("#\(name)", as: .hashtag)
        } else if sign == "@" || isMention, let mention = mention(named: name, at: address) {
            builder.discard(.link, after: "@")
            builder.append("@\(mention.name)", as: .mention, target: mention.id)
        } else if Self.isShortForm(words, of: address) {
            builder.discard(.link, after: "\0")
            builder.append(address, as: .link)
        } else {
            builder.end(.link)
            if sign == nil, !isMention {
                builder.append(" (\(address))", as: .fallback)
            } else if isMention, !name.contains("@"), !name.contains(" "), let host = HTMLText.host(of: address) {
                builder.append("@\(host)", as: .fallback)
            }
        }
    }

    /// Most links lead to the actor's page, and not to its id. That page may be on another host.
    private func mention(named name: Substring, at address: String) -> Mention? {
        if let exact = mentions.first(where: { $0.id == address }) { return exact }
        let (parts, host) = (name.prefix(400).lowercased().split(separator: "@"), HTMLText.host(of: address))
        let named = mentions.filter { $0.name.lowercased().prefix { $0 != "@" } == parts.first }
        return named.first { $0.name.lowercased() == parts.joined(separator: "@") && parts.count == 2 }
            ?? named.first { HTMLText.host(of: $0.id) == host }
            ?? named.first {
                parts.count == 1 || !$0.name.contains("@") && HTMLText.host(of: $0.id)?.hasSuffix(parts[1]) == true
            }
    }

    /// Whether the words of a link are only its address, which may be shortened.
    private static func isShortForm(_ words: String, of address: String) -> Bool {
        let shown = words.hasSuffix("...") ? String(words.dropLast(3)) : words.filter { $0 != "…" }
        var rest = Substring(address)
        for prefix in ["", "https://", "http://", "www."] where rest.hasPrefix(prefix) {
            rest = rest.dropFirst(prefix.count)
            if rest == shown || shown.contains(".") && rest.hasPrefix(shown) { return true }
        }
        return false
    }
}
