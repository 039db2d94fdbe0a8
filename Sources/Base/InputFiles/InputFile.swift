import Synchronization

/// Reads the files that users name: regular files, links, named pipes, `<(…)` and standard input.
public enum InputFile {
    /// The file that a command reads if its argument is `-`.
    public static let standardInput = "/dev/stdin"

    /// The text of a file with plain line ends, however it was saved. See `InputText`.
    public static func text(_ path: String, _ kind: InputKind) throws(InputError) -> String {
        try InputText.text(bytes(path, kind), of: path)
    }

    /// The contents of pipes. A command may read its settings several times, but a pipe only once.
    private static let givenOnce = Mutex<[String: [UInt8]]>([:])

    /// The whole contents of a file, unchanged.
    public static func bytes(_ path: String, _ kind: InputKind) throws(InputError) -> [UInt8] {
        if let known = givenOnce.withLock({ $0[path] }) { return known }
        let source = try InputSource(path)
        func check(_ size: Int, _ words: String) throws(InputError) {
            guard size > kind.bytes else { return }
            throw InputError(
                source.name, "is too large: \(words) bytes, and \(kind.rawValue) has \(kind.bytes) at most")
        }
        if let size = source.size { try check(size, "\(size)") }
        var bytes: [UInt8] = []
        while true {
            let piece = try source.next()
            guard !piece.isEmpty else { break }
            bytes += piece
            try check(bytes.count, "more than \(kind.bytes)")
        }
        if source.size == nil { givenOnce.withLock { $0[path] = bytes } }
        return bytes
    }

    /// Checks that a file allows random access, which a pipe does not.
    /// - Throws: the reason if it does not.
    public static func check(_ path: String) throws(InputError) {
        guard try InputSource(path).size != nil else {
            throw InputError(path, "is a pipe or a device, and has to be a file: save it first")
        }
    }
}
