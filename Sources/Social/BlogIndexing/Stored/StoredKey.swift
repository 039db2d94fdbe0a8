import TupleSpace

/// What a table in the index file is keyed by: an id, or a `UInt64` for hashes and counters. Rows sort by `bits`.
protocol StoredKey {
    init(bits: UInt64)
    var bits: UInt64 { get }
}

extension UInt64: StoredKey {
    init(bits: UInt64) { self = bits }
    var bits: UInt64 { self }
}

extension TupleID: StoredKey {
    init(bits: UInt64) { self.init(bits) }
    var bits: UInt64 { rawValue }
}

/// A tuple's id in a row of the index file. Rows must be `BitwiseCopyable`, which the public `TupleID` does not promise.
@propertyWrapper
@usableFromInline package struct FlatID: BitwiseCopyable, Equatable, Sendable {
    private var bits: UInt64

    @usableFromInline package init(wrappedValue: TupleID) { bits = wrappedValue.rawValue }

    @usableFromInline package var wrappedValue: TupleID {
        get { TupleID(bits) }
        set { bits = newValue.rawValue }
    }
}

extension Halves {
    init(_ id: TupleID) { self.init(id.rawValue) }
    var id: TupleID { TupleID(value) }
}
