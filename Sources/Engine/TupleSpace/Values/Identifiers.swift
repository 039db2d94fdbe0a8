/// A tuple's permanent id: `max(last id + 1, time in ms << 16)` when the write is applied. Ids are unique, ascend in log order, and contain the time.
public struct TupleID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    /// When the tuple was written, in ms since 1970. If a wrong clock has moved the ids ahead, only `ClockCorrections.time(of:)` gives the right
    /// time.
    @inlinable public var milliseconds: UInt64 { rawValue >> 16 }
    public var description: String { String(rawValue) }
}

/// A reservation's permanent id, made like a tuple's. Later reservations have higher ids, so an id is also a fencing token: a service that remembers
/// the highest id can refuse requests with a lower one.
public struct ReservationID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    public var description: String { String(rawValue) }
}

/// A session's id: a random number that the client chose. No client has the session 0.
public struct SessionID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    public var description: String { String(rawValue, radix: 16) }
}

/// A point in the order of all events: the log index, and the event's number within that entry. Written `index.ordinal`.
public struct Position: Hashable, Comparable, Sendable, CustomStringConvertible {
    public var index: UInt64
    public var ordinal: UInt32

    public init(index: UInt64, ordinal: UInt32) {
        self.index = index
        self.ordinal = ordinal
    }

    public static func < (a: Self, b: Self) -> Bool { (a.index, a.ordinal) < (b.index, b.ordinal) }
    public var description: String { "\(index).\(ordinal)" }

    /// Parses the format of `description`. Returns nil for anything else.
    public init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 2, let index = UInt64(parts[0]), let ordinal = UInt32(parts[1]) else { return nil }
        self.init(index: index, ordinal: ordinal)
    }
}
