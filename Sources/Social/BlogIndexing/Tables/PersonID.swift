/// The number that stands for a person's name in the index.
///
/// The numbers count from 0, so they also index arrays. `PersonNames` assigns them, and reuses those that no stored row
/// needs after a restart. They differ from server to server, so they must never reach a tuple or a client.
package struct PersonID: Hashable, Comparable, BitwiseCopyable, Sendable {
    package let rawValue: Int32

    @inlinable package init(rawValue: Int32) { self.rawValue = rawValue }
    @inlinable package init(index: Int) { rawValue = Int32(index) }
    /// The position in an array that has an element for each person.
    @inlinable package var index: Int { Int(rawValue) }

    static var zero: Self { Self(rawValue: 0) }
    static var max: Self { Self(rawValue: .max) }

    @inlinable package static func == (one: Self, other: Self) -> Bool { one.rawValue == other.rawValue }
    @inlinable package static func < (one: Self, other: Self) -> Bool { one.rawValue < other.rawValue }
    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(rawValue) }
}

extension PersonID: StoredKey {
    init(bits: UInt64) { rawValue = Int32(bits) }
    var bits: UInt64 { UInt64(rawValue) }
}
