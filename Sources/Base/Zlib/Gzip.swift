internal import CStarlingDeflate

/// Packs bytes quickly in the format of gzip, for HTTP (RFC 1952). For a page, libdeflate needs less than half of zlib's time.
/// - Parameter isForMany: whether the result is kept for many requests. Then it is a fifth smaller, and takes three times as long.
public func gzipped(_ bytes: [UInt8], isForMany: Bool = false) -> [UInt8] {
    guard let compressor = libdeflate_alloc_compressor(isForMany ? 7 : 1) else {
        preconditionFailure("libdeflate has no memory")
    }
    defer { libdeflate_free_compressor(compressor) }
    let maximum = libdeflate_gzip_compress_bound(compressor, bytes.count)
    // The result is copied, so that a cache or a slow client does not hold the unused rest of the buffer.
    return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: maximum) { output in
        let count = libdeflate_gzip_compress(compressor, bytes, bytes.count, output.baseAddress, maximum)
        precondition(count > 0, "libdeflate needs a larger buffer than it reported")
        return Array(UnsafeBufferPointer(rebasing: output[..<count]))
    }
}
