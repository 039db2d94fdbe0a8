import CZlib

/// Unpacks data that was packed with Deflate (RFC 1951) as it arrives. It never has more than one piece of the result in memory.
public final class Inflater {
    /// The format around the packed data. The numbers are zlib's.
    public enum Format: Int32, Sendable {
        /// No header, as in zip files.
        case deflate = -15
        /// A header and a checksum, as in PNG files (RFC 1950).
        case zlib = 15
        /// A header and a checksum, which is compared (RFC 1952).
        case gzip = 31
    }

    /// Whether the end of the packed data has come.
    public private(set) var isOver = false

    private let format: Format
    /// This has a fixed address, which zlib remembers.
    private let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
    private var output = [UInt8](repeating: 0, count: 64 << 10)

    public init(_ format: Format) {
        self.format = format
        stream.initialize(to: z_stream())
        let status = inflateInit2_(stream, format.rawValue, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        precondition(status == Z_OK, "zlib has no memory, or is not the one that this program was built with")
    }

    deinit {
        inflateEnd(stream)
        stream.deallocate()
    }

    /// - Parameters:
    ///   - packed: less than 4 GiB.
    ///   - sink: receives the unpacked data in pieces.
    /// - Returns: false if the data is damaged.
    public func add<Problem: Error>(
        _ packed: ArraySlice<UInt8>, _ sink: (ArraySlice<UInt8>) throws(Problem) -> Void
    ) throws(Problem) -> Bool {
        var (rest, hasMore) = (packed, false)
        while hasMore || !rest.isEmpty {
            if isOver {
                // Some programs write several packed parts. Other data after the end only fills a block.
                guard format == .gzip, rest.first == 0x1F else { return true }
                inflateReset(stream)
                isOver = false
            }
            let (status, count) = step(&rest)
            // `Z_BUF_ERROR` only says that there was nothing more to do.
            guard [Z_OK, Z_STREAM_END, Z_BUF_ERROR].contains(status) else { return false }
            isOver = status == Z_STREAM_END
            hasMore = !isOver && count == output.count
            if count > 0 { try sink(output[..<count]) }
        }
        return true
    }

    /// - Returns: the number of new bytes in `output`.
    private func step(_ rest: inout ArraySlice<UInt8>) -> (status: Int32, count: Int) {
        let status = rest.withUnsafeBufferPointer { input in
            output.withUnsafeMutableBufferPointer { output in
                (stream.pointee.next_in, stream.pointee.avail_in) = (input.baseAddress, UInt32(input.count))
                (stream.pointee.next_out, stream.pointee.avail_out) = (output.baseAddress, UInt32(output.count))
                return inflate(stream, Z_NO_FLUSH)
            }
        }
        rest = rest.suffix(Int(stream.pointee.avail_in))
        return (status, output.count - Int(stream.pointee.avail_out))
    }
}
