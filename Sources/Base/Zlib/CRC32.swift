import CZlib

/// The checksum of zip, gzip and PNG files (RFC 1952, 8).
public struct CRC32: Sendable {
    public private(set) var value: UInt32 = 0

    public init() {}

    public init(of bytes: [UInt8]) { add(bytes[...]) }

    public mutating func add(_ bytes: ArraySlice<UInt8>) {
        value = bytes.withUnsafeBufferPointer { buffer in
            // Without an address, zlib would begin anew.
            guard let base = buffer.baseAddress else { return value }
            return UInt32(truncatingIfNeeded: crc32_z(uLong(value), base, buffer.count))
        }
    }
}
