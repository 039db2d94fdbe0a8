/// Creates a segment's file in advance: reserved, zero-filled and synced. Run it on any thread while the log continues, and pass the outcome to
/// `WriteAheadLog.finish`.
///
/// A prepared file has its own number. It gets a segment's id, header and name only when the log needs it. So ids always ascend in the order of the
/// log, and a late or unnecessary preparation does no harm.
public struct SegmentPreparation<Files: FileSystem>: Sendable {
    let files: Files
    let directory: String
    let number: UInt64
    let length: UInt64
    let freeBytesKept: UInt64

    public typealias Outcome = Result<PreparedSegment, LogError>

    /// Creates the file. A failure is returned as an outcome. It leaves no file, and does not affect the log.
    public func run() -> Outcome {
        let name = FileNames.prepared(number)
        do throws(LogError) {
            try make(name, length)
            return .success(PreparedSegment(name: name, length: length, number: number))
        } catch {
            return .failure(error)
        }
    }

    /// Creates a zero-filled file, which gets its name only once it is complete.
    func make(_ name: String, _ length: UInt64) throws(LogError) {
        let temporary = join(directory, name + FileNames.temporarySuffix)
        do throws(FileSystemError) {
            let free = try files.freeBytes(at: directory)
            guard free >= length + freeBytesKept else { throw lack(of: length, free: free) }
            let file = try files.open(temporary, .create)
            defer { file.close() }
            try file.zeroFill(length)
            try files.rename(temporary, to: join(directory, name))
        } catch {
            try? files.remove(temporary)
            throw LogError(error)
        }
    }

    private func lack(of length: UInt64, free: UInt64) -> FileSystemError {
        func mebibytes(_ bytes: UInt64) -> String { "\((bytes + 0xF_FFFF) >> 20) MiB" }
        let kept = freeBytesKept > 0 ? ", and \(mebibytes(freeBytesKept)) have to stay free for a snapshot" : ""
        return FileSystemError(
            "make a file of \(mebibytes(length)) for the log in", directory, .noSpace,
            "\(free >> 20) MiB are free\(kept): make room for \(mebibytes(length + freeBytesKept - free)) more")
    }
}

/// A zero-filled file that waits to become a segment.
public struct PreparedSegment: Sendable, Equatable {
    let name: String
    let length: UInt64
    let number: UInt64
}
