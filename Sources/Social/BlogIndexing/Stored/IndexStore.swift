import BlogModel
import ByteCoding
import IndexRuntime
import TupleSpace

/// Joins the stored containers of one `BlogIndex.State` to their file.
@usableFromInline final class IndexStore {
    /// How much waits to be saved.
    enum Backlog: Sendable {
        case small
        /// A save should begin.
        case large
        /// Further changes must wait for a save.
        case full
    }

    /// Raise this whenever the same tuples would lead to other rows. Every server then rebuilds its index. A container that is added, removed or
    /// renamed, or a row of another size, changes `format` by itself.
    private static let version = 5

    /// Identifies everything that the bytes in a file depend on.
    static let format: UInt64 = {
        let layouts = parts(of: BlogIndex.State()).map { "\($0.path): \($0.part.layout)" }
        let numbered = NotificationKind.allCases.map(\.rawValue) + Visibility.allCases.map(\.rawValue)
        let rule = DiskRule.standard.shapes.map { "\($0.space) \($0.fields) \($0.tags)" }
        let description = ["\(version)", "\(ChunkCache.blobBytes)"] + layouts + numbered + rule
        return StoredHash(key: .init(low: 0, high: 0)).of(description.joined(separator: "\n"))
    }()

    @usableFromInline let cache: ChunkCache
    /// Names the server and its history: see `IndexKeeper.open`.
    let origin: String
    /// The last log entry that the index has applied.
    var position: UInt64 = 0

    /// - Parameter state: a table whose containers are still empty.
    init(for state: some Any, in file: IndexFile, origin: String, cacheBytes: Int) {
        self.origin = origin
        cache = ChunkCache(file, bytes: cacheBytes)
        cache.parts = Self.parts(of: state).map(\.part)
        for part in cache.parts { part.attach(to: cache) }
    }

    // The parts and the cache refer to each other.
    deinit { cache.parts = [] }

    /// The stored containers in a table, and in the structs and tables within it. Reflection finds them, so a new table
    /// cannot be forgotten. A container that two tables share counts at its first path.
    static func parts(of table: Any) -> [(path: String, part: any StoredPart)] {
        var seen: Set<ObjectIdentifier> = []
        return parts(of: table, at: "").filter { seen.insert(ObjectIdentifier($0.part)).inserted }
    }

    private static func parts(of value: Any, at path: String) -> [(path: String, part: any StoredPart)] {
        // The first cast of each type to a protocol searches the whole program, so only classes and optionals are cast.
        let style = type(of: value) is AnyClass ? .class : Mirror(reflecting: value).displayStyle
        switch style {
        case .struct: break
        case .class, .optional:
            if let part = value as? any StoredPart { return [(path, part)] }
            if let group = value as? any StoredGroup { return group.parts.map { (path, $0) } }
            guard value is any IndexTable else { return [] }
        default: return []
        }
        return Mirror(reflecting: value).children.flatMap { parts(of: $0.value, at: "\(path).\($0.label ?? "")") }
    }

    /// Continues from the last save of the file.
    func open(_ head: IndexHead) {
        cache.open(saved: head.save, nextID: head.nextID)
        position = head.position
        do {
            try head.parts.withUnsafeBytes { bytes in
                var reader = ByteReader(bytes)
                for part in cache.parts { try part.open(&reader) }
                try reader.requireEnd("tables")
            }
        } catch {
            cache.file.giveUp(error)
        }
    }

    var backlog: Backlog { cache.unsaved > cache.limit ? .full : cache.changed > cache.limit / 2 ? .large : .small }

    /// See `ChunkCache.beginSave`.
    /// - Parameter isWhole: whether the tables have everything up to `position`.
    func beginSave(isWhole: Bool) -> IndexFile.Changes {
        var parts = ByteWriter()
        var changes = cache.beginSave { changes in
            for part in cache.parts { part.save(to: &changes, head: &parts, after: cache.saved) }
        }
        guard isWhole else { return changes }
        changes.head =
            IndexHead(
                format: Self.format, origin: origin, position: position, save: changes.save, nextID: cache.nextID,
                parts: parts.take()
            ).encoded
        return changes
    }
}
