import CZlib

/// Packs bytes as small as zlib can, with zlib's header and checksum (RFC 1950), as PNG files need them.
public func deflated(_ bytes: [UInt8]) -> [UInt8] {
    let maximum = compressBound(uLong(bytes.count))
    return [UInt8](unsafeUninitializedCapacity: Int(maximum)) { buffer, count in
        var written = maximum
        let status = compress2(buffer.baseAddress, &written, bytes, uLong(bytes.count), Z_BEST_COMPRESSION)
        precondition(status == Z_OK, "zlib has no memory")
        count = Int(written)
    }
}
