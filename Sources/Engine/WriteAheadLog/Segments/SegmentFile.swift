import HexCoding

/// A segment's file in a data directory, with its header.
struct SegmentFile {
    let id: UInt64
    let name: String
    /// Nil if the header is damaged, or the disk cannot read it.
    private(set) var header: SegmentHeader?
    /// Why there is no header.
    private(set) var whyNot = ""
    /// The disk's error, if it cannot read the header.
    private(set) var unreadable: FileSystemError?

    /// - Throws: if the segment is of a newer version or of another server, so that it is not mistaken for a damaged one.
    init<Files: FileSystem>(
        _ name: String, id: UInt64, in path: String, of identity: LogIdentity, files: Files
    ) throws(LogError) {
        self.id = id
        self.name = name
        let file = join(path, name)
        switch try FileHeader.read(file, files: files, expecting: .segment) {
        case nil:
            whyNot = "the disk cannot read its header"
            unreadable = .unreadable(file, at: 0)
        case .newer(let version):
            throw .directory(.newerVersion(file: file, found: version, supported: FileHeader.supportedVersion))
        case .damaged(let reason):
            whyNot = reason
        case .valid(let header):
            do throws(LogDirectoryError) {
                try LogDirectory<Files>.check(header, in: file, against: identity)
            } catch {
                throw .directory(error)
            }
            let segment = SegmentHeader(header)
            if segment.id != id {
                whyNot = "it is segment \(Hex.encode(segment.id))"
            } else if !segment.isPossible {
                whyNot = "segment \(Hex.encode(id)) or its first batch is out of range"
            } else {
                self.header = segment
            }
        }
    }

    /// The segments among a directory's files, oldest first.
    /// - Parameter withSetAside: whether to include those that a start has set aside.
    static func all(
        among names: [String], in path: String, of identity: LogIdentity, files: some FileSystem,
        withSetAside: Bool = false
    ) throws(LogError) -> [SegmentFile] {
        var found: [SegmentFile] = []
        for name in names {
            guard let id = FileNames.segmentID(name) ?? FileNames.segmentID(name, damaged: withSetAside) else {
                continue
            }
            found.append(try SegmentFile(name, id: id, in: path, of: identity, files: files))
        }
        return found
    }

    var isSetAside: Bool { name.hasSuffix(FileNames.damagedSuffix) }
}

extension FileHeader {
    /// Reads the header of a file; nil if the disk cannot read it.
    static func read(_ path: String, files: some FileSystem, expecting magic: Magic) throws(LogError) -> Reading? {
        do throws(FileSystemError) {
            let file = try files.open(path, .read)
            defer { file.close() }
            return try file.readRange(0, count: byteCount).withUnsafeBytes { read($0, expecting: magic) }
        } catch {
            guard error.code == .inputOutput else { throw .unreadable(error) }
            return nil
        }
    }
}
