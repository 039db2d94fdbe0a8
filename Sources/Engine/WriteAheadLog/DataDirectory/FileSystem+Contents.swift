extension FileSystem {
    /// - Returns: the file's contents, with zeros for blocks that the disk can no longer read, and the offsets of the first and the last such block.
    func readableContents(
        of path: String
    ) throws(FileSystemError) -> (bytes: [UInt8], unreadable: ClosedRange<Int>?) {
        let file = try open(path, .read)
        defer { file.close() }
        do throws(FileSystemError) {
            return (try file.readAll(), nil)
        } catch {
            guard error.code == .inputOutput else { throw error }
        }
        var bytes = [UInt8](repeating: 0, count: Int(clamping: try file.size()))
        var unreadable: ClosedRange<Int>?
        for start in stride(from: 0, to: bytes.count, by: 4_096) {
            do throws(FileSystemError) {
                let piece = try file.readRange(UInt64(start), count: min(4_096, bytes.count - start))
                bytes.replaceSubrange(start..<start + piece.count, with: piece)
            } catch {
                guard error.code == .inputOutput else { throw error }
                unreadable = (unreadable?.lowerBound ?? start)...start
            }
        }
        return (bytes, unreadable)
    }

    func contents(of path: String) throws(FileSystemError) -> [UInt8] {
        let file = try open(path, .read)
        defer { file.close() }
        return try file.readAll()
    }

    /// Writes a small file atomically: after a crash at any moment, either the whole file is there, or nothing of it.
    func publish(_ bytes: [UInt8], as name: String, in directory: String) throws(FileSystemError) {
        let temporary = join(directory, name + FileNames.temporarySuffix)
        let file = try open(temporary, .create)
        defer { file.close() }
        try file.write(bytes, at: 0)
        try file.syncData()
        try rename(temporary, to: join(directory, name))
        try syncDirectory(directory)
    }
}

extension FileSystemError {
    static func unreadable(_ file: String, at offset: Int) -> FileSystemError {
        FileSystemError("read", file, .inputOutput, "the disk reports an error at offset \(offset)")
    }
}

/// Runs file operations that change nothing, and converts their errors.
func reading<Result>(_ body: () throws(FileSystemError) -> Result) throws(LogError) -> Result {
    do { return try body() } catch { throw .unreadable(error) }
}

/// The path of a file in a directory.
func join(_ directory: String, _ name: String) -> String { directory + "/" + name }
