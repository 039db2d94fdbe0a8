import Foundation
import TupleJSON

/// A post of another service, as an ActivityStreams document describes it: https://www.w3.org/TR/activitystreams-vocabulary/#dfn-note
package struct Note: Sendable {
    /// The people who may read a note. The raw values are those of `Visibility` in `Microblog`.
    package enum Audience: String, Sendable, CaseIterable {
        case `public`, unlisted, `private`, direct
    }

    package struct Attachment: Sendable {
        /// Empty if there is none.
        package var description: String
        package var url: String?
        /// The media type, such as `image/png`; empty if the document does not say.
        package var mediaType: String
        /// In pixels; nil if the document does not say.
        package var size: (width: Int, height: Int)?
    }

    /// The address of the note, or empty if it has none.
    package var id: String
    /// The address of the note's page; nil if the document does not say.
    package var url: String?
    /// Milliseconds since 1970; nil if the document does not say.
    package var published: UInt64?
    /// When the note was edited last, in milliseconds since 1970; nil: never.
    package var updated: UInt64?
    /// Nil if the document does not say who may read the note. Never guess that.
    package var audience: Audience?
    /// The ids of the people to whom the note is addressed or whom it mentions.
    package var people: [String]
    /// The text, followed by the options of a poll and its address, one per line.
    package var message: String
    /// The content warning, or empty if there is none.
    package var warning: String
    package var isSensitive: Bool
    package var language: String?
    package var attachments: [Attachment]
    /// The id of the note that this one replies to.
    package var inReplyTo: String?
    /// The address of the author.
    package var author: String

    /// Reads the note in an activity such as `Create`. The activity has the members that the note lacks.
    /// - Returns: nil if the activity has only the address of a note, or none at all.
    package init?(in activity: JSON) {
        guard let object = activity["object"]?.values.first, case .object = object else { return nil }
        id = object["id"]?.string ?? ""
        url = RemotePerson.link(object["url"], type: "text/html")
        published = (object["published"] ?? activity["published"])?.string.flatMap(WrittenTime.milliseconds)
        updated = object["updated"]?.string.flatMap(WrittenTime.milliseconds)
        let addressed = object["to"] == nil && object["cc"] == nil ? activity : object
        author = (object["attributedTo"]?.values.first ?? activity["actor"])?.id ?? id
        audience = Self.audience(addressed, by: author)
        let tags = (object["tag"]?.values ?? []).filter { $0.types.contains("Mention") }
        people = ["to", "cc"].flatMap { addressed[$0]?.ids ?? [] } + tags.compactMap { $0["href"]?.string }
        // Other types, such as articles, have a title. Their summary is a content warning only if they are marked as
        // sensitive.
        let isNote = object.types.isEmpty || !Set(["Note", "Question"]).isDisjoint(with: object.types)
        isSensitive = object["sensitive"]?.isTrue ?? false
        message = Self.message(object, title: isNote ? "" : object["name"]?.string ?? "", page: url ?? id)
        warning = isNote || isSensitive ? HTMLText.text(of: object["summary"]?.string ?? "") : ""
        if case .object(let languages)? = object["contentMap"], languages.count == 1 { language = languages[0].name }
        attachments = (object["attachment"]?.values ?? []).filter { !Self.isLink($0) }.map {
            Attachment(
                // GoToSocial writes the description as a summary.
                description: ($0["name"] ?? $0["summary"])?.string?.trimmingCharacters(in: .whitespacesAndNewlines)
                    ?? "",
                url: $0["url"]?.string ?? RemotePerson.link($0, type: "image/"),
                mediaType: ($0["mediaType"] ?? $0["url"]?.values.first?["mediaType"])?.string ?? "",
                size: Self.size(of: $0))
        }
        inReplyTo = object["inReplyTo"]?.values.first?.id
    }

    /// Whether an attachment is only a link, which is also in the text.
    private static func isLink(_ attachment: JSON) -> Bool {
        attachment.string != nil || attachment.types.contains("Link") || attachment.types.contains("PropertyValue")
    }

    private static func size(of attachment: JSON) -> (width: Int, height: Int)? {
        let sides = ["width", "height"].compactMap { attachment[$0]?.integer }.filter { (1...100_000).contains($0) }
        return sides.count == 2 ? (Int(sides[0]), Int(sides[1])) : nil
    }

    /// - Parameter page: the address where people can vote in a poll.
    private static func message(_ object: JSON, title: String, page: String) -> String {
        var content = object["content"]?.string
        if content == nil, case .object(let languages)? = object["contentMap"] {
            content = languages.first?.value.string
        }
        let text = [HTMLText.text(of: title), HTMLText.text(of: content ?? "")].filter { !$0.isEmpty }
        // These are the options of a poll.
        let choices = (object["oneOf"] ?? object["anyOf"])?.values.compactMap { $0["name"]?.string } ?? []
        let poll = choices.isEmpty ? [] : choices.map { "- \($0)" } + [page]
        return ([text.joined(separator: "\n\n")] + poll).filter { !$0.isEmpty }
            .joined(separator: "\n")
    }

    private static func audience(_ object: JSON, by author: String) -> Audience? {
        guard object["to"] != nil || object["cc"] != nil else { return nil }
        func has(_ field: String, _ isMeant: (String) -> Bool) -> Bool {
            (object[field]?.ids ?? []).contains(where: isMeant)
        }
        if has("to", Documents.everybody.contains) { return .public }
        if has("cc", Documents.everybody.contains) { return .unlisted }
        // A reply may go to somebody else's followers. The author's own followers must not get it then. Their list has
        // the author's name in its address, as in `/users/bea/followers` and `/followers/bea`. An instance with one
        // person may have both in one folder, as in `/ap/actor` and `/ap/followers`.
        let name = author.split(separator: "/").last ?? ""
        func isFollowers(_ list: String) -> Bool {
            let parts = list.split(separator: "/")
            return parts.contains("followers")
                && (parts.contains(name) || parts.dropLast().elementsEqual(author.split(separator: "/").dropLast()))
        }
        return has("to", isFollowers) || has("cc", isFollowers) ? .private : .direct
    }

    /// The message if it fits, and otherwise its beginning and the address of the whole post.
    package func message(upTo bytes: Int) -> String {
        guard message.utf8.count > bytes else { return message }
        let address = "\n\n\(url ?? id)"
        return message.shortened(to: max(0, bytes - address.utf8.count)) + address
    }
}
