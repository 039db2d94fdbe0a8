import ByteCoding
import IndexRuntime

/// A container whose contents the index file keeps. `IndexStore` finds all that are in `BlogIndex.State`, so none must be registered.
protocol StoredPart: AnyObject {
    /// Describes the bytes that it saves. A file with another layout is rebuilt.
    var layout: String { get }

    func attach(to cache: ChunkCache)

    /// Continues from the bytes that `save` has written to the file's head.
    func open(_ reader: inout ByteReader) throws(MalformedBytes)

    /// Adds the blobs that have changed after an earlier save, and writes what leads to all of its blobs.
    func save(to changes: inout IndexFile.Changes, head: inout ByteWriter, after saved: UInt32)

    /// Looks at its next few blobs in memory, and drops those that are saved and were not used since the last round.
    /// - Returns: the number of dropped blobs; nil at the end of a round.
    func sweep(savedUpTo saved: UInt32) -> Int?
}

/// A container that is made of others.
protocol StoredGroup: AnyObject {
    var parts: [any StoredPart] { get }
}
