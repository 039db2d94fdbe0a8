import Glibc

/// Works with open descriptors.
public enum OpenDescriptor {
    /// The descriptor behind a name such as `/dev/stdout`; nil for other paths. Use a copy of it: opening the name
    /// again would need permissions, and would start at the beginning of the file.
    public static func number(named path: String) -> Int32? {
        let standard = ["/dev/stdin": Int32(0), "/dev/stdout": 1, "/dev/stderr": 2]
        return standard[path]
            ?? ["/dev/fd/", "/proc/self/fd/"].lazy.filter { path.hasPrefix($0) }
            .compactMap { Int32(path.dropFirst($0.count)) }.first
    }

    /// - Returns: the new descriptor, or -1 if nothing is open under this number.
    public static func copy(_ number: Int32) -> Int32 { fcntl(number, F_DUPFD_CLOEXEC, 0) }

    /// - Returns: whether everything was written. If not, `errno` has the reason.
    public static func write(_ bytes: [UInt8], to descriptor: Int32) -> Bool {
        var written = 0
        while written < bytes.count {
            let count = bytes[written...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count < 0 && errno == EINTR { continue }
            guard count > 0 else { return false }
            written += count
        }
        return true
    }

    /// The target of a link; nil if the path is not a link.
    public static func target(ofLink path: String) -> String? {
        var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = readlink(path, &buffer, buffer.count)
        return count > 0 ? String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self) : nil
    }
}
