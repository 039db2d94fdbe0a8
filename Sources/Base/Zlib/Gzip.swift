internal import CStarlingDeflate
import CZlib

/// Threads can share this pointer without a lock: Swift initialises it once, and ISA-L only reads the codes.
nonisolated(unsafe) private let huffmanCodes = starling_gzip_codes()

/// Packs bytes in the format of gzip, for HTTP (RFC 1952).
/// - Parameters:
///   - bytes: less than 2 GiB.
///   - isForMany: whether the result is kept for many requests. Then zlib packs it, which is slower than ISA-L but saves bytes.
public func gzipped(_ bytes: [UInt8], isForMany: Bool = false) -> [UInt8] {
    // Both libraries store what they cannot pack, in blocks with small headers.
    let capacity = bytes.count + bytes.count / 1_000 + 1_024
    // The result is copied, so that a cache or a slow client does not hold the unused rest of the buffer.
    return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: capacity) { output in
        let quickCount =
            isForMany
            ? 0 : starling_gzip(huffmanCodes, bytes, UInt32(bytes.count), output.baseAddress, UInt32(capacity))
        let count = quickCount > 0 ? Int(quickCount) : gzipWithZlib(bytes, into: output)
        return Array(UnsafeBufferPointer(rebasing: output[..<count]))
    }
}

/// - Returns: the number of bytes written.
private func gzipWithZlib(_ bytes: [UInt8], into output: UnsafeMutableBufferPointer<UInt8>) -> Int {
    var state = z_stream()
    return withUnsafeMutablePointer(to: &state) { stream in
        let size = Int32(MemoryLayout<z_stream>.size)
        // 31 is the window's 15 bits, and 16 more for the header of gzip. 8 is zlib's usual memory.
        let status = deflateInit2_(
            stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, 31, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION, size)
        precondition(status == Z_OK, "zlib has no memory, or is not the one that this program was built with")
        defer { deflateEnd(stream) }
        return bytes.withUnsafeBufferPointer { input in
            (stream.pointee.next_in, stream.pointee.avail_in) = (input.baseAddress, UInt32(input.count))
            (stream.pointee.next_out, stream.pointee.avail_out) = (output.baseAddress, UInt32(output.count))
            let end = deflate(stream, Z_FINISH)
            precondition(end == Z_STREAM_END, "zlib needs a larger buffer")
            return Int(stream.pointee.total_out)
        }
    }
}
