import TupleSpace

/// Who may write a kind of tuple, how large one may be, and how many there may be.
struct RecordLimits: Equatable, Sendable {
    enum Writer: Sendable {
        case servers
        /// The member whom the tuple names as its owner, with any program, and servers.
        case owner
    }

    /// The most bytes of the encoded tuple.
    enum Size: Int, Sendable {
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
    /// The size of these values as an encoded tuple or list, without encoding them.
    var encodedBytes: Int { reduce(lengthBytes(count)) { $0 + $1.encodedBytes } }
}

extension Value {
    fileprivate var encodedBytes: Int {
        func prefixed(_ count: Int) -> Int { lengthBytes(count) + count }
        return switch self {
        case .null, .bool: 1
        case .int(let number): 1 + lengthBytes(Int(number << 1 ^ number >> 63))
        case .double: 9
        case .string(let text), .symbol(let text): 1 + prefixed(text.utf8.count)
        case .bytes(let bytes): 1 + prefixed(bytes.count)
        case .list(let values): 1 + values.encodedBytes
        case .map(let entries):
            entries.reduce(1 + lengthBytes(entries.count)) { $0 + prefixed($1.key.utf8.count) + $1.value.encodedBytes }
        }
    }
}

/// A varint has seven bits in each byte.
private func lengthBytes(_ number: Int) -> Int { (Int.bitWidth - (number | 1).leadingZeroBitCount + 6) / 7 }
