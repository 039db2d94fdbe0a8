import Glibc

/// Reads anything that can be opened, piece by piece.
final class InputSource {
    /// The name for messages.
    let name: String
    /// The size of a regular file, which can be read again; nil for pipes and devices.
    private(set) var size: Int?
    private var descriptor: Int32

    init(_ path: String) throws(InputError) {
        name = path == InputFile.standardInput ? "standard input" : path
        guard !path.isEmpty else { throw InputError("\"\"", "is not a file name") }
        let shared = OpenDescriptor.number(named: path)
        descriptor = shared.map(OpenDescriptor.copy) ?? Self.open(path)
        guard descriptor >= 0 else { throw problem("read") }
        // An inherited descriptor continues where another process has stopped reading.
        guard shared == nil else { return }
        let end = lseek(descriptor, 0, SEEK_END)
        if end >= 0 {
            size = Int(end)
            rewind()
        }
    }

    private static func open(_ path: String) -> Int32 {
        // Opening succeeds for a folder, too, so try that first. Opening a named pipe waits until somebody writes.
        let folder = Glibc.open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard folder < 0 else {
            close(folder)
            errno = EISDIR
            return -1
        }
        while true {
            let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
            if descriptor >= 0 || errno != EINTR { return descriptor }
        }
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// The error for the current value of `errno`.
    private func problem(_ what: String) -> InputError {
        let reason =
            switch errno {
            case ENOENT:
                if let target = OpenDescriptor.target(ofLink: name) {
                    "it is a link to \(target), which is not there"
                } else {
                    "there is no such file; is its name right?"
                }
            case EISDIR: "it is a folder; name a file in it"
            case EACCES: "you have no permission; its owner can give it with chmod, for the folders above it, too"
            default: String(cString: strerror(errno))
            }
        return InputError(name, "cannot be \(what): \(reason)")
    }

    /// - Returns: an empty array at the end.
    func next() throws(InputError) -> [UInt8] {
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            let count = read(descriptor, &buffer, buffer.count)
            if count < 0 && errno == EINTR { continue }
            guard count >= 0 else { throw problem("read") }
            return Array(buffer[..<count])
        }
    }

    /// Starts again at the beginning. For a pipe, call `keep()` first.
    func rewind() { lseek(descriptor, 0, SEEK_SET) }

    /// Copies a pipe into an unnamed file, which disappears with this process.
    func keep() throws(InputError) {
        guard size == nil else { return }
        // `/var/tmp` is meant for large files.
        let copy: Int32 = ["/var/tmp", "/tmp"].lazy.map(Self.unnamedFile).first { $0 >= 0 } ?? -1
        guard copy >= 0 else { throw problem("buffered in /var/tmp") }
        var isKept = false
        defer { if !isKept { close(copy) } }
        while true {
            let piece = try next()
            guard !piece.isEmpty else { break }
            guard OpenDescriptor.write(piece, to: copy) else { throw problem("buffered in /var/tmp") }
        }
        isKept = true
        close(descriptor)
        descriptor = copy
        size = 0
        rewind()
    }

    private static func unnamedFile(in directory: String) -> Int32 {
        var path = Array("\(directory)/starling-XXXXXX".utf8CString)
        let descriptor = mkstemp(&path)
        if descriptor >= 0 { unlink(path) }
        return descriptor
    }
}
