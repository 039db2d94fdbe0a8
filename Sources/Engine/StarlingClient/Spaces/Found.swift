import TupleSpace

/// A tuple that was found. Its id never changes.
public struct Found<Fields: Sendable>: Sendable {
    public let id: TupleID
    public let fields: Fields
}

/// Tuples that were found at the same position of the log.
public struct FoundPage<Fields: Sendable>: RandomAccessCollection, Sendable {
    private let tuples: [Found<Fields>]
    /// Tuples that match the template, but have a field that does not fit its Swift type: a word that an enumeration does not have, or a fraction in
    /// a range of integers. `takeAll` has taken them, too.
    public let others: [StoredTuple]
    /// The value of `after` for the next page, or nil if this was the last page.
    public let next: TupleID?
    /// The position at which the tuples were found. Events after this position show what has changed since.
    public let position: Position

    init(_ tuples: [Found<Fields>], others: [StoredTuple], next: TupleID?, position: Position) {
        self.tuples = tuples
        self.others = others
        self.next = next
        self.position = position
    }

    public var startIndex: Int { tuples.startIndex }
    public var endIndex: Int { tuples.endIndex }
    public subscript(index: Int) -> Found<Fields> { tuples[index] }
}

/// A taken tuple that is not acknowledged yet. It is invisible to others until it is released.
///
/// It returns to its place by itself when the session ends: when the process crashes, or is disconnected for longer than
/// `ClientSettings.sessionTimeout`.
public struct Held<Fields: Sendable>: Sendable {
    public let id: TupleID
    public let fields: Fields
    private let tuple: HeldTuple

    init(_ tuple: HeldTuple, fields: Fields) {
        id = tuple.stored.id
        self.fields = fields
        self.tuple = tuple
    }

    /// Deletes the tuple for good. Call it when the work is done.
    public func acknowledge() async { await tuple.acknowledge() }

    /// Returns the tuple to its place.
    public func release() async { await tuple.release() }
}
