import FileSystems
import Sodium

/// Blobs as files. Each is named by its hash, and is in a folder named by the first two digits. A file gets its name when all bytes are durable. The
/// name itself is durable when the function returns that gave it.
///
/// One thread at a time may write, and any thread may read.
public struct BlobDirectory<Files: FileSystem>: Sendable {
    public let path: String
    private let files: Files
    /// Bytes that always stay free on the disk, because the log needs them.
    private let freeBytesKept: UInt64
    private let mutations: BlobMutations
    /// The folders that are durable with all their names. An earlier process may have ended before it synced a folder.
    private var durable: Set<UInt8> = []
    var tallies = FolderTallies()
    /// The contents of the file with the tallies.
    private var savedTallies: [UInt8] = []

    private static var temporarySuffix: String { ".tmp" }
    /// The bytes that are written or read at a time.
    private static var partBytes: UInt64 { 1 << 20 }

    public init(_ path: String, files: Files, freeBytesKept: UInt64 = 0, mutations: BlobMutations = []) {
        self.path = path
        self.files = files
        self.freeBytesKept = freeBytesKept
        self.mutations = mutations
    }

    private func folder(_ number: UInt8) -> String { "\(path)/\(BlobID.name(ofFolder: number))" }
    private func place(_ id: BlobID) -> String { "\(folder(id.folder))/\(id)" }
    private func temporary(_ id: BlobID) -> String { place(id) + Self.temporarySuffix }

    // MARK: - Listing

    /// All blobs by their names, in ascending order. Removes unfinished files, and makes the names durable.
    public mutating func list() throws(FileSystemError) -> [BlobID] {
        var found: [BlobID] = []
        for number in UInt8.min...UInt8.max { found += try list(number) { _ in false } }
        return found
    }

    /// The same for one folder.
    /// - Parameter isArriving: whether a blob is being received, so that its unfinished file must stay.
    mutating func list(_ number: UInt8, isArriving: (BlobID) -> Bool) throws(FileSystemError) -> [BlobID] {
        var found: [BlobID] = []
        let names = try names(in: folder(number))
        for name in names ?? [] {
            if let id = BlobID(name), id.folder == number {
                found.append(id)
            } else if name.hasSuffix(Self.temporarySuffix),
                BlobID(String(name.dropLast(Self.temporarySuffix.count))).map(isArriving) != true
            {
                try files.remove("\(folder(number))/\(name)")
            }
        }
        if names == nil { durable.remove(number) } else { try makeDurable(number) }
        tallies.listed(found, in: number)
        return found
    }

    /// Whether a blob is durable here. False also if the disk does not tell.
    mutating func has(_ id: BlobID) -> Bool { size(of: id) != nil && (try? makeDurable(id.folder)) != nil }

    private func size(of id: BlobID) -> UInt64? { try? open(id)?.size() }

    private mutating func makeDurable(_ number: UInt8) throws(FileSystemError) {
        guard !durable.contains(number) else { return }
        try files.createDirectory(folder(number))
        try files.syncDirectory(folder(number))
        durable.insert(number)
    }

    private func names(in folder: String) throws(FileSystemError) -> [String]? {
        do throws(FileSystemError) {
            return try files.list(folder)
        } catch {
            guard error.code == .notFound else { throw error }
            return nil
        }
    }

    // MARK: - Tallies

    private var talliesPath: String { "\(path)/tallies" }

    /// Without the file, or if it is damaged, all folders are listed.
    mutating func loadTallies() {
        savedTallies = (try? files.open(talliesPath, .read).readAll()) ?? []
        tallies = FolderTallies(savedTallies) ?? FolderTallies()
    }

    /// The file is not synced, and a failure is tried again by the next call. An older file only makes the next start list more folders.
    mutating func saveTallies() {
        let (encoded, temporary) = (tallies.encoded, talliesPath + Self.temporarySuffix)
        guard encoded != savedTallies, (try? files.open(temporary, .create).write(encoded, at: 0)) != nil,
            (try? files.rename(temporary, to: talliesPath)) != nil
        else { return }
        savedTallies = encoded
    }

    /// See `FolderTallies.measure`.
    mutating func measure(upTo limit: Int) -> Int {
        tallies.measure(upTo: limit) { [directory = self] in directory.size(of: $0) ?? 0 }
    }

    // MARK: - Reading

    /// - Returns: nil if there is no such blob.
    public func open(_ id: BlobID) throws(FileSystemError) -> Files.File? {
        do throws(FileSystemError) {
            return try files.open(place(id), .read)
        } catch {
            guard error.code == .notFound else { throw error }
            return nil
        }
    }

    /// The bytes of a blob from an offset on, by default as many as fit into one message.
    public func piece(
        of id: BlobID, at offset: UInt64, upTo count: UInt64 = BlobMessage.pieceBytes
    ) throws(FileSystemError) -> (total: UInt64, bytes: [UInt8])? {
        guard let file = try open(id) else { return nil }
        defer { file.close() }
        let total = try file.size()
        return (total, try file.readRange(offset, count: Int(count)))
    }

    /// Whether the contents of an open file match its name.
    public static func isSound(_ file: some OpenFile, _ id: BlobID) throws(FileSystemError) -> Bool {
        var hash = SHA256()
        var offset: UInt64 = 0
        while true {
            let part = try file.readRange(offset, count: Int(partBytes))
            guard !part.isEmpty else { return BlobID(bytes: hash.finalize()) == id }
            hash.update(part)
            offset += UInt64(part.count)
        }
    }

    // MARK: - Writing

    /// Stores bytes under their name. They are durable when this returns.
    public mutating func add(_ content: [UInt8], as id: BlobID) throws(FileSystemError) {
        try makeRoom(for: id, UInt64(content.count), keeping: freeBytesKept)
        let file = try files.open(temporary(id), .create)
        defer { file.close() }
        do throws(FileSystemError) {
            try content.withUnsafeBufferPointer { (buffer) throws(FileSystemError) in
                let bytes = UnsafeRawBufferPointer(buffer)
                var offset: UInt64 = 0
                while offset < UInt64(bytes.count) {
                    let end = min(offset + Self.partBytes, UInt64(bytes.count))
                    try file.write(UnsafeRawBufferPointer(rebasing: bytes[Int(offset)..<Int(end)]), at: offset)
                    // Without this, the log's next sync would wait for all bytes that have gathered.
                    try file.writeOut(offset..<end)
                    offset = end
                }
            }
            try publish(file, id)
        } catch {
            discard(id)
            throw error
        }
    }

    /// Writes a part of a blob that is being received. It may take half of the room that new blobs leave free, because tuples already refer to it.
    /// - Parameter isFirst: whether to begin the file anew.
    public mutating func write(
        _ bytes: [UInt8], at offset: UInt64, of id: BlobID, isFirst: Bool
    ) throws(FileSystemError) {
        try makeRoom(for: id, UInt64(bytes.count), keeping: freeBytesKept / 2)
        let file = try files.open(temporary(id), isFirst ? .create : .update)
        defer { file.close() }
        try file.write(bytes, at: offset)
        try file.writeOut(offset..<offset + UInt64(bytes.count))
    }

    /// Gives a received file its name.
    /// - Returns: false if the contents do not match the name. The file is then deleted.
    public mutating func finish(_ id: BlobID) throws(FileSystemError) -> Bool {
        let file = try files.open(temporary(id), .update)
        defer { file.close() }
        guard try Self.isSound(file, id) || mutations.contains(.hashNotChecked) else {
            discard(id)
            return false
        }
        try publish(file, id)
        return true
    }

    /// Deletes a file that was received in part.
    public func discard(_ id: BlobID) { try? files.remove(temporary(id)) }

    public mutating func remove(_ id: BlobID) throws(FileSystemError) {
        guard let file = try open(id) else { return }
        let size = try file.size()
        file.close()
        try files.remove(place(id))
        tallies.change(id, bytes: size, isPresent: false)
    }

    private mutating func publish(_ file: Files.File, _ id: BlobID) throws(FileSystemError) {
        try file.syncData()
        let (former, size) = (size(of: id), try file.size())
        try files.rename(temporary(id), to: place(id))
        if let former { tallies.change(id, bytes: former, isPresent: false) }
        tallies.change(id, bytes: size, isPresent: true)
        guard !mutations.contains(.nameNotSynced) else { return }
        let wasDurable = durable.remove(id.folder) != nil
        try files.syncDirectory(folder(id.folder))
        if wasDurable { durable.insert(id.folder) }
    }

    /// The number of bytes that can still be added; nil if the disk does not report it.
    public var room: UInt64? {
        // Before the first blob, there is only the folder above.
        let parent = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
        guard let free = (try? files.freeBytes(at: path)) ?? (try? files.freeBytes(at: parent)) else { return nil }
        return free - min(free, freeBytesKept)
    }

    private mutating func makeRoom(
        for id: BlobID, _ bytes: UInt64, keeping kept: UInt64
    ) throws(FileSystemError) {
        try makeDurable(id.folder)
        guard kept > 0 else { return }
        let free = try files.freeBytes(at: folder(id.folder))
        guard free >= bytes + kept else {
            throw FileSystemError(
                "write", place(id), .noSpace,
                "\(free >> 20) MiB are free, and \(kept >> 20) MiB have to stay free for the log")
        }
    }
}
