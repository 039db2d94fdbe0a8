import ByteCoding

/// Reads a tuple file. Any thread may call it.
///
/// The functions cannot throw, because `apply` cannot fail. If the file is unreadable, they return nothing, and the owner of the file must end the
/// process before any result leaves it.
package protocol TupleSource: AnyObject, Sendable {
    func tuple(_ id: UInt64) -> FileTuple?

    /// The next tuples in the order of their ids; none at the end of the file.
    func tuples(after id: UInt64) -> [FileTuple]

    /// The first ids under one of the `FileKeys`, beginning with `id` if it is among them.
    func ids(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [UInt64]

    /// The tuples with those ids. It may return fewer if they are large, but at least one.
    func tuples(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [FileTuple]
}

extension TupleSource {
    package func tuples(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [FileTuple] {
        ids(under: key, from: id, descending: descending, limit: limit).compactMap(tuple)
    }
}

/// A row of a tuple file. It is never held, and has no lease.
package struct FileTuple: Sendable, Equatable {
    package var id: UInt64
    /// An index into `DiskRule.spaces`. The number that the state gives to a space can change.
    package var space: Int
    /// See `TupleTable.insert`.
    package var owner: UInt64
    package var bytes: [UInt8]

    package init(id: UInt64, space: Int, owner: UInt64, bytes: [UInt8]) {
        self.id = id
        self.space = space
        self.owner = owner
        self.bytes = bytes
    }
}

/// The tuple file that a state needs.
package struct TupleFileReference: Sendable, Equatable {
    /// Distinguishes the file from others.
    package var name: UInt64
    /// The log index of the last state whose tuples have moved to the file.
    package var index: UInt64
    /// Rows with higher ids are not part of the state.
    package var lastID: UInt64

    package init(name: UInt64, index: UInt64, lastID: UInt64) {
        self.name = name
        self.index = index
        self.lastID = lastID
    }
}
