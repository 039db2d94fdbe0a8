import BlogText

/// What a post shows of its group.
package struct GroupLabel: Hashable, Sendable {
    package let id: GroupID
    /// Empty for an author who can no longer read the group.
    package let title: String
    /// The short name, without its sign. Empty if the title is.
    package let name: String
    package let isOpen: Bool
    /// The `GroupWord.key` of each name, including long names and those of former titles.
    package let keys: Set<String>

    /// - Parameter names: the short names of the group's titles, newest first.
    package init(id: GroupID, title: String = "", names: [String] = [], isOpen: Bool = false) {
        let names =
            id == .everybody
            ? [id.text, "all-members"] : names + (id.isHashtag ? [GroupWord.name(ofTitle: id.topic)] : [])
        self.id = id
        self.title = title
        self.isOpen = isOpen
        name = title.isEmpty ? "" : names.first ?? ""
        keys = Set((names + names.map { Self.long($0, of: id) } + [id.topic]).map { GroupWord.key($0) })
    }

    /// A name that tells groups with the same title apart.
    package var longName: String { Self.long(name, of: id) }

    private static func long(_ name: String, of id: GroupID) -> String {
        if id.isHashtag { return GroupWord.name(ofTitle: id.text) }
        return name.isEmpty || id == .everybody ? id.text : "\(name)-\(id.text.prefix(6))"
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(id) }

    /// A post's text without the names that addressed it. A name within a sentence loses only its sign.
    package func hidingNames(in text: String, mentioning people: [Account] = []) -> String {
        let words = GroupWord.all(in: text).filter { word in
            word.chooses && keys.contains(word.key)
                && !(word.isMention && people.contains { GroupWord.key($0.name.text) == word.key })
        }
        guard !words.isEmpty else { return text }
        var (shown, rest) = ("", text[...])
        for word in words where word.range.lowerBound >= rest.startIndex {
            shown += rest[..<word.range.lowerBound]
            rest = rest[word.range.upperBound...]
            if Self.isLeadIn(shown), rest.first.map({ $0.isWhitespace || ":,".contains($0) }) == true {
                shown = shown.allSatisfy(\.isWhitespace) ? "" : shown + (shown.last?.isWhitespace == true ? "" : " ")
                rest = rest.dropFirst().drop(while: \.isWhitespace)
            } else if rest.allSatisfy({ Self.isWordless($0) || ".!?".contains($0) }), !shown.isEmpty {
                while shown.last?.isWhitespace == true { shown.removeLast() }
            } else {
                shown += text[word.range].dropFirst()
            }
        }
        return shown + rest
    }

    /// Whether a name behind this text still begins the post. Apps put the mentions of a reply first.
    private static func isLeadIn(_ text: String) -> Bool {
        text.split(whereSeparator: \.isWhitespace).allSatisfy { $0.first == "@" || $0.allSatisfy(isWordless) }
    }

    /// Whether this is white space, an emoji or an invisible mark.
    private static func isWordless(_ character: Character) -> Bool {
        character.isWhitespace
            || character.unicodeScalars.contains {
                $0.properties.isEmojiPresentation || $0.properties.isDefaultIgnorableCodePoint && !character.isLetter
            }
    }
}
