import Localization
import TupleSpace

/// The details of a post, besides its message.
package struct PostDetails: Hashable, Sendable {
    /// The content warning. Readers see it first, and open the message on request.
    package var warning = ""
    package var isSensitive = false
    /// An ISO 639 code.
    package var language: String?
    package var images: [AttachedPicture] = []
    package var poll: Poll?
    /// The application that sent the post; nil if unknown.
    package var application: String?

    package init() {}

    init(_ entries: [Value.MapEntry]) {
        warning = entries["warning"]?.text ?? ""
        isSensitive = entries["sensitive"] == .bool(true)
        language = entries["language"]?.text
        if case .list(let list)? = entries["images"] {
            images = list.compactMap { $0.entries.flatMap(AttachedPicture.init) }
        }
        poll = entries["poll"]?.entries.flatMap(Poll.init)
        // Long names are ignored: any program may write such a map, and every reader receives the name.
        application = entries["application"]?.text.flatMap { $0.utf8.count <= 800 ? $0 : nil }
    }

    /// - Parameter image: one of the post's images. Otherwise, nothing changes.
    mutating func describe(_ image: TupleID, _ description: String) {
        for place in images.indices where images[place].id == image { images[place].description = description }
    }

    static func check(language: String) throws(BlogError) {
        guard (1...16).contains(language.utf8.count), language.allSatisfy({ $0.isLetter || $0 == "-" }) else {
            throw BlogError(.invalid, "A language is a short code such as en.")
        }
    }

    var value: Value {
        .map([
            "warning": warning.isEmpty ? nil : .string(warning), "sensitive": isSensitive ? .bool(true) : nil,
            "language": language.map { .string($0) }, "images": images.isEmpty ? nil : .list(images.map(\.value)),
            "poll": poll?.value, "application": application.map { .string($0) },
        ])
    }
}
