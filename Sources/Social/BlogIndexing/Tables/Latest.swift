import BlogModel
import TupleSpace

/// The index's copy of a setting: the value of the newest tuple of its kind.
///
/// There is usually one tuple. But a transaction may write the new one before it takes the old one, and an operator may write several. The result
/// depends only on which tuples exist, so a running index and a rebuilt one agree.
package struct Latest<Record: Sendable>: Sendable {
    private var all: [TupleID: Record] = [:]
    /// The id of the newest tuple; nil if there is none.
    package private(set) var id: TupleID?
    package private(set) var value: Record?

    /// - Parameter record: is not evaluated for a removal.
    mutating func apply(_ record: @autoclosure () -> Record, _ id: TupleID, isPresent: Bool) {
        all[id] = isPresent ? record() : nil
        if isPresent ? id >= self.id ?? .zero : id == self.id { self.id = isPresent ? id : all.keys.max() }
        value = self.id.flatMap { all[$0] }
    }
}
