import TupleSpace

/// Who may write a kind of tuple, how large one may be, and how many there may be.
///
/// The state machine holds members to these limits: see `RecordRule`. `BlogDatabase.submit` checks the sizes of the servers' own records.
package struct RecordLimits: Equatable, Sendable {
    enum Writer: Sendable {
        case servers
        /// The member whom the tuple names as its owner, with any program, and servers.
        case owner
    }

    /// The most bytes of the encoded tuple.
    package enum Size: Int, Sendable {
        /// Names and numbers.
        case tiny = 2_048
        /// Addresses and short texts.
        case small = 16_384
        case medium = 65_536
        case large = 262_144
        /// As large as any tuple. Choose this if servers must be able to copy whatever an earlier release has stored.
        case full = 1_048_576
    }

    enum Count: Equatable, Sendable {
        case perOwner(Int)
        /// For one owner and one post. The owner's share limits the number of posts.
        case perPost(Int)
        /// As many as fit into the owner's share of the memory or the disk.
        case share
        // Only servers write the following, and the service that writes them keeps the number.
        case one
        case onePer(String)
        case atMost(Int, per: String)
        /// Each ends with its lease, or with the work that it stands for.
        case passing
    }

    let writer: Writer
    let size: Size
    let count: Count

    static func servers(_ size: Size, _ count: Count) -> Self { Self(writer: .servers, size: size, count: count) }
    static func owner(_ size: Size, _ count: Count) -> Self { Self(writer: .owner, size: size, count: count) }
}

extension [Value] {
    /// The size of these values as an encoded tuple. Its number of fields takes one byte.
    package var encodedBytes: Int { reduce(1) { $0 + $1.encodedByteCount } }
}
