import Glibc

/// Data that arrives and is too large for memory. It is in a file without a name, which disappears when this object is released, however the process
/// ends.
public final class TemporaryFile: Sendable {
    /// The file's descriptor, for another process that reads it.
    public let descriptor: Int32

    public var byteCount: Int {
        var status = stat()
        return fstat(descriptor, &status) == 0 ? Int(status.st_size) : 0
    }

    public init(in directory: String) throws(InputError) {
        let path = "\(directory)/upload-\(UInt64.random(in: 0 ... .max))"
        descriptor = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw Self.problem("no temporary file can be made in \(directory)") }
        unlink(path)
    }

    public convenience init(_ bytes: [UInt8], in directory: String) throws(InputError) {
        try self.init(in: directory)
        try append(bytes)
    }

    deinit { close(descriptor) }

    /// Appends bytes. Call this from one thread at a time, and before anybody reads.
    public func append(_ bytes: some Collection<UInt8>) throws(InputError) {
        guard OpenDescriptor.write(Array(bytes), to: descriptor) else { throw Self.problem("it cannot be kept") }
    }

    /// The file's bytes from the beginning, at most `maximum` of them.
    public func bytes(upTo maximum: Int = .max) throws(InputError) -> [UInt8] { try read(at: 0, upTo: maximum) }

    /// Returns fewer bytes only at the end of the file.
    public func read(at offset: Int, upTo maximum: Int) throws(InputError) -> [UInt8] {
        let wanted = max(0, min(maximum, byteCount - offset))
        let bytes = [UInt8](unsafeUninitializedCapacity: wanted) { buffer, count in
            while count < wanted, let base = buffer.baseAddress {
                let more = pread(descriptor, base + count, wanted - count, off_t(offset + count))
                if more < 0 && errno == EINTR { continue }
                guard more > 0 else { return }
                count += more
            }
        }
        guard bytes.count == wanted else { throw Self.problem("it cannot be read again") }
        return bytes
    }

    private static func problem(_ what: String) -> InputError {
        InputError("a file that comes in", "\(what): \(String(cString: strerror(errno)))")
    }
}
