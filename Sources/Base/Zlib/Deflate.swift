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

/// Packs bytes quickly in the format of gzip, for HTTP (RFC 1952).
/// - Parameters:
///   - bytes: less than 4 GiB.
///   - isForMany: whether the result is kept for many requests. Then it is a sixth smaller, and takes twice the time.
public func gzipped(_ bytes: [UInt8], isForMany: Bool = false) -> [UInt8] {
    withUnsafeTemporaryAllocation(of: z_stream.self, capacity: 1) { offset in
        let stream = offset.baseAddress!
        stream.initialize(to: z_stream())
        let size = Int32(MemoryLayout<z_stream>.size)
        // 31 is the window's 15 bits, and 16 more for the header of gzip. 8 is zlib's usual memory.
        let level = isForMany ? Z_DEFAULT_COMPRESSION : Z_BEST_SPEED
        let status = deflateInit2_(stream, level, Z_DEFLATED, 31, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION, size)
        precondition(status == Z_OK, "zlib has no memory, or is not the one that this program was built with")
        defer { deflateEnd(stream) }
        let maximum = Int(deflateBound(stream, uLong(bytes.count)))
        return [UInt8](unsafeUninitializedCapacity: maximum) { output, count in
            bytes.withUnsafeBufferPointer { input in
                stream.pointee.next_in = input.baseAddress
                stream.pointee.avail_in = UInt32(input.count)
                (stream.pointee.next_out, stream.pointee.avail_out) = (output.baseAddress, UInt32(maximum))
                precondition(deflate(stream, Z_FINISH) == Z_STREAM_END, "zlib needs a larger buffer than it reported")
            }
            count = maximum - Int(stream.pointee.avail_out)
        }
    }
}
