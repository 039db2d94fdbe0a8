import HexCoding

/// A server's id: a random number that is created with its data directory. A server with a wiped disk gets a new id. Never 0.
public struct NodeID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }

    /// The id as operators see it: 16 hexadecimal digits.
    public var description: String { Hex.encode(rawValue) }
}

/// A cluster's id: a random number from `starling cluster plan`. Never 0.
public struct ClusterID: Hashable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    public var description: String { Hex.encode(rawValue) }
}

/// Raft's logical clock. Each term has at most one leader. Term 0 is before any election.
public struct Term: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    @inlinable public var next: Term { Term(rawValue + 1) }
    public static let zero = Term(0)
    public var description: String { String(rawValue) }
}

/// An index in the log. The first entry has index 1; 0 is before it.
public struct LogIndex: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    @inlinable public var next: LogIndex { LogIndex(rawValue + 1) }
    /// The index before this one; 0 stays 0.
    @inlinable public var previous: LogIndex { LogIndex(rawValue == 0 ? 0 : rawValue - 1) }
    @inlinable public static func + (a: LogIndex, n: Int) -> LogIndex { LogIndex(a.rawValue + UInt64(n)) }
    /// The distance from `b` to `a`; negative if `b` is later.
    @inlinable public static func - (a: LogIndex, b: LogIndex) -> Int {
        Int(Int64(bitPattern: a.rawValue &- b.rawValue))
    }
    public static let zero = LogIndex(0)
    public var description: String { String(rawValue) }
}

/// The number of a write that was passed to storage. Numbers ascend by one, and storage completes writes in order.
public struct WriteSequence: Hashable, Comparable, Sendable {
    public let rawValue: UInt64

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    @inlinable public var next: WriteSequence { WriteSequence(rawValue + 1) }
    public static let zero = WriteSequence(0)
}
