import BlogText
import Federation
import Localization
import RichText
import TupleSpace

/// A user's description of themselves.
package struct Profile: Equatable, Sendable {
    package struct Field: Equatable, Sendable {
        package var name: String
        package var value: String

        package init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    package static let nameLength = 30
    package static let noteLength = 500
    package static let fieldLimit = 4
    package static let fieldLength = 255

    /// Empty if the user name is shown instead.
    package var displayName = ""
    package var note = ""
    /// Ids of pictures in `BlogSpaces.media`.
    package var avatar: TupleID?
    package var header: TupleID?
    package var fields: [Field] = []
    package var isBot = false
    /// The links in `fields` whose pages link back, each with the time at which a server first saw that.
    package var verified: [String: WallTime] = [:]

    package init() {}

    init(_ entries: [Value.MapEntry]) {
        displayName = entries["name"]?.text ?? ""
        note = entries["note"]?.text ?? ""
        avatar = entries["avatar"]?.tupleID
        header = entries["header"]?.tupleID
        isBot = entries["bot"] == .bool(true)
        for entry in entries["verified"]?.entries ?? [] { verified[entry.key] = entry.value.time }
        if case .list(let list)? = entries["fields"] {
            fields = list.compactMap { item in
                guard case .list(let pair) = item, pair.count == 2, let name = pair[0].text, let value = pair[1].text
                else { return nil }
                return Field(name: name, value: value)
            }
        }
    }

    var value: Value {
        let links = verified.map { Value.MapEntry(key: $0.key, value: .time($0.value)) }.sorted {
            $0.key.utf8.lexicographicallyPrecedes($1.key.utf8)
        }
        return .map([
            "name": displayName.isEmpty ? nil : .string(displayName), "note": note.isEmpty ? nil : .string(note),
            "avatar": avatar.map { .id($0) }, "header": header.map { .id($0) },
            "bot": isBot ? .bool(true) : nil, "verified": links.isEmpty ? nil : .map(links),
            "fields": fields.isEmpty ? nil : .list(fields.map { .list([.string($0.name), .string($0.value)]) }),
        ])
    }

    /// A copy with cleaned-up texts.
    /// - Throws: `invalid`, with the limit that the profile exceeds.
    package func checked() throws(BlogError) -> Profile {
        var profile = self
        profile.note = PostRules.plain(message: note)
        profile.displayName = PostRules.plain(title: displayName)
        if let problem = profile.problem() { throw BlogError(.invalid, problem.sentence) }
        return profile
    }

    /// Applies the changes between two versions. Other parts may have changed since the user read the profile, and stay as they are.
    package mutating func change(from known: Profile, to new: Profile) {
        func take<Part: Equatable>(_ part: WritableKeyPath<Profile, Part>) {
            if new[keyPath: part] != known[keyPath: part] { self[keyPath: part] = new[keyPath: part] }
        }
        take(\.displayName)
        take(\.note)
        take(\.avatar)
        take(\.header)
        take(\.fields)
        take(\.isBot)
        verified = verified.filter { verifiableLinks.contains($0.key) }
    }

    func problem() -> Phrase? {
        func check(_ text: String, _ what: Phrase, _ limit: Int, length: Int? = nil) -> Phrase? {
            let length = length ?? text.count
            if text.unicodeScalars.contains(where: { PostRules.isControl($0) && $0 != "\n" }) {
                return Phrase("\(what) has no control characters")
            }
            guard length <= limit, text.utf8.count <= limit * 20 else {
                return Phrase("\(what) has at most \(limit) characters; this one has \(length)")
            }
            return nil
        }
        if let problem = check(displayName, Phrase("a display name"), Self.nameLength)
            ?? check(note, Phrase("a bio"), Self.noteLength, length: PostRules.length(of: note))
        {
            return problem
        }
        guard fields.count <= Self.fieldLimit else {
            return Phrase("a profile has at most \(Self.fieldLimit) fields; this one has \(fields.count)")
        }
        return fields.lazy.compactMap {
            check($0.name, Phrase("a field’s name"), Self.fieldLength)
                ?? check($0.value, Phrase("a field"), Self.fieldLength)
        }.first
    }
}

extension Profile {
    /// The fields that are nothing but an `https` address.
    package var verifiableLinks: Set<String> {
        Set(
            fields.compactMap { field in
                var property = RemotePerson.Property(name: field.name, value: field.value)
                property.spans = FormattedText(plain: field.value).spans
                return property.verifiableLink
            })
    }
}
