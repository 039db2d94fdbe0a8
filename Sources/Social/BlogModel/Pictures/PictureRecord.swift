import Blobs
import RecordCoding
import TupleSpace

/// The tuple of a picture, video, sound or PDF in `BlogSpaces.media`: `(user, media type, description, width, height, content)`.
package struct PictureRecord: Equatable, Sendable {
    package enum Column: Int, CaseIterable { case owner, type, description, width, height, content }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.media, limits: .servers(.full, .share), onAccountDeletion: .remove(whereNamedIn: [.owner]),
        afterRestore: .fromBackup)

    /// The blobs with the picture's bytes, and what is known about them.
    package struct Files: Equatable, Sendable {
        package var full: BlobID
        package var byteCount: Int
        /// A smaller version for lists; nil if the picture itself is small.
        package var small: Small?
        package var blurhash: String?
        package var focus: PictureFocus?
        /// Whether the picture is animated. The small version never is.
        package var isAnimated = false

        /// Set for a video or sound. Then `full` is its first part, and `small` its poster.
        @Boxed package var recording: Recording?
        /// Set for a PDF.
        @Boxed package var name: String?

        package init(
            full: BlobID, byteCount: Int, small: Small? = nil, blurhash: String? = nil, focus: PictureFocus? = nil,
            isAnimated: Bool = false, recording: Recording? = nil
        ) {
            self.full = full
            self.byteCount = byteCount
            self.small = small
            self.blurhash = blurhash
            self.focus = focus
            self.isAnimated = isAnimated
            self.recording = recording
        }

        package var blobs: Set<BlobID> { Set([full, small?.blob].compactMap { $0 } + (recording?.parts ?? [])) }
    }

    package struct Small: Equatable, Sendable {
        package var blob: BlobID
        /// 0 if an earlier release wrote the record.
        package var byteCount: Int
        package var width: Int
        package var height: Int

        package init(blob: BlobID, byteCount: Int, width: Int, height: Int) {
            self.blob = blob
            self.byteCount = byteCount
            self.width = width
            self.height = height
        }
    }

    package var owner: AccountName
    package var type: String
    /// A description for people who cannot see the picture; empty if there is none.
    package var description: String
    package var width: Int
    package var height: Int
    /// Nil if the bytes are in the tuple, as release 0.1.0 stored them.
    package var files: Files?

    package init(owner: AccountName, type: String, description: String, width: Int, height: Int, files: Files? = nil) {
        self.owner = owner
        self.type = type
        self.description = description
        self.width = width
        self.height = height
        self.files = files
    }

    /// Nil if the tuple is not a picture. Its writer is a server or an operator, but perhaps of another release.
    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let owner = row[.owner].name, let type = row[.type].text,
            let description = row[.description].text,
            let width = row[.width].int, let height = row[.height].int
        else { return nil }
        let files = row[.content].entries.flatMap(Files.init)
        guard files != nil || row[.content].bytes != nil else { return nil }
        self.init(owner: owner, type: type, description: description, width: width, height: height, files: files)
    }

    /// The number of bytes that the picture takes outside the tuplespace.
    var byteCount: Int { files.map { $0.byteCount + ($0.small?.byteCount ?? 0) } ?? 0 }

    /// Nil unless this is a PDF.
    package var label: FileLabel? {
        guard let files, let name = files.name else { return nil }
        return FileLabel(name: name, byteCount: files.byteCount)
    }

    package static let template = layout.template()

    /// - Parameter content: the last field; nil to use `files`.
    package func fields(_ content: Value? = nil) -> [Value] {
        Self.layout.fields {
            switch $0 {
            case .owner: .name(owner)
            case .type: .string(type)
            case .description: .string(description)
            case .width: .int(Int64(width))
            case .height: .int(Int64(height))
            case .content: content ?? files?.value ?? .null
            }
        }
    }

    /// Stands as the owner of custom emoji. No account can have this name.
    package static let emojiOwner = AccountName(":emoji:")
}

extension PictureRecord.Files {
    init?(_ entries: [Value.MapEntry]) {
        guard let full = entries["blob"]?.text.flatMap({ BlobID($0) }), let count = entries["bytes"]?.int else {
            return nil
        }
        self.full = full
        byteCount = count
        small = entries["small"]?.entries.flatMap(PictureRecord.Small.init)
        blurhash = entries["blurhash"]?.text
        // A picture with an invalid focus is shown centred.
        focus = entries["focus"]?.text.flatMap { try? PictureFocus($0) }
        isAnimated = entries["animated"] == .bool(true)
        recording = entries["recording"]?.entries.flatMap(Recording.init)
        name = entries["name"]?.text
    }

    package var value: Value {
        .map([
            "blob": .string(full.description), "bytes": .int(Int64(byteCount)), "small": small?.value,
            "blurhash": blurhash.map { .string($0) }, "focus": focus.map { .string($0.text) },
            "animated": isAnimated ? .bool(true) : nil, "recording": recording?.value, "name": name.map(Value.string),
        ])
    }
}

extension PictureRecord.Small {
    fileprivate init?(_ entries: [Value.MapEntry]) {
        guard let blob = entries["blob"]?.text.flatMap({ BlobID($0) }), let width = entries["width"]?.int,
            let height = entries["height"]?.int
        else { return nil }
        self.init(blob: blob, byteCount: entries["bytes"]?.int ?? 0, width: width, height: height)
    }

    fileprivate var value: Value {
        .map([
            "blob": .string(blob.description), "bytes": .int(Int64(byteCount)), "width": .int(Int64(width)),
            "height": .int(Int64(height)),
        ])
    }
}
