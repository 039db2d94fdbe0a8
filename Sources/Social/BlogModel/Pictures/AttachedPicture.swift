import Federation
import TupleSpace

/// A stored image: what a page must know before the bytes arrive.
package struct AttachedPicture: Hashable, Sendable, Identifiable {
    package var id: TupleID
    /// A description for people who cannot see the image; empty if there is none.
    package var description: String
    package var width: Int
    package var height: Int
    package var kind = MediaKind.image
    /// It counts only in posts by remote users.
    @Boxed package var remote: RemoteFile?
    /// Set for a PDF.
    @Boxed package var label: FileLabel?

    package init(id: TupleID, description: String, width: Int, height: Int) {
        self.id = id
        self.description = description
        self.width = width
        self.height = height
    }

    init?(_ entries: [Value.MapEntry]) {
        guard let id = entries["id"]?.tupleID, let width = entries["width"]?.int, let height = entries["height"]?.int
        else {
            return nil
        }
        self.init(id: id, description: entries["description"]?.text ?? "", width: width, height: height)
        kind = entries["kind"]?.text.map(MediaKind.init(stored:)) ?? .image
        remote = RemoteFile(entries)
        if kind == .pdf { label = FileLabel(name: entries["name"]?.text ?? "", byteCount: entries["bytes"]?.int ?? 0) }
    }

    var value: Value {
        .map([
            "id": .id(id), "width": .int(Int64(width)), "height": .int(Int64(height)),
            "description": description.isEmpty ? nil : .string(description), "url": remote.map { .string($0.url) },
            "kind": kind == .image ? nil : .string(kind.rawValue),
            "duration": remote?.milliseconds.map { .int(Int64($0)) }, "poster": remote?.poster.map(Value.string),
            "blurhash": remote?.blurhash.map(Value.string), "focus": remote?.focus.map(Value.string),
            "name": label.map { .string($0.name) }, "bytes": label.map { .int(Int64($0.byteCount)) },
        ])
    }
}

/// The descriptions of the avatar and header; empty if there is none.
package struct ProfileDescriptions: Equatable, Sendable {
    package var avatar = ""
    package var header = ""

    package init() {}
}

extension AttachedPicture {
    package init(_ id: TupleID, _ record: PictureRecord) {
        self.init(id: id, description: record.description, width: record.width, height: record.height)
        kind = record.kind
        label = record.label
    }
}
