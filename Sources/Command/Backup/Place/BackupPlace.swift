import Blobs
import Foundation
import Microblog
import Raft
import StarlingThreads
import TupleSpace
import WriteAheadLog

/// The backups, their pictures and the copied log in a folder or a bucket. `docs/formats/copied-log.md` has the layout, which is the same for both.
///
/// Before release 0.6.0, buckets had other names. These are read and deleted, also in a folder to which a bucket was downloaded.
struct BackupPlace: Sendable, CustomStringConvertible {
    /// Services and memory limit the size of a file in a bucket.
    private static let partBytes = 16 << 20
    fileprivate static let (logPrefix, formerLogPrefix) = ("copied-log/", "log-")
    private static let (picturePrefix, formerPicturePrefix) = ("pictures/", "picture-")
    private static let firstLineOfList = "This backup was made after these:"

    let files: any BackupFiles
    var folder: BackupFolder? { files as? BackupFolder }
    var description: String { "\(files)" }

    init(_ files: any BackupFiles) { self.files = files }
    init(folder path: String) { files = BackupFolder(path: path) }

    /// Whether a file at the top is known to be no backup.
    static func isOtherFile(_ name: String) -> Bool {
        name.hasPrefix("latest-state-") || name.hasPrefix(planPrefix) || LogFile(path: name) != nil
            || picture(at: name) != nil
    }

    // MARK: - Backups

    /// The name of the server's backup that a file is, or belongs to.
    static func serverBackup(ofFile file: String) -> String? {
        let ending = file.split(separator: ".").last ?? ""
        let isPart = ["index", "earlier", "passed"].contains(ending) || ending.count == 4 && UInt(ending) != nil
        let name = isPart ? String(file.dropLast(ending.count + 1)) : file
        return SavedBackup.time(ofName: name) == nil ? nil : name
    }

    private static func part(_ number: Int, of name: String) -> String {
        "\(name).\(String(10_000 + number).dropFirst())"
    }

    /// All backups, the oldest first.
    func backups() async throws -> [SavedBackup] {
        let sizes = try await files.topFiles()
        var found: [SavedBackup] = []
        for (name, parts) in Dictionary(grouping: sizes.keys, by: { Self.serverBackup(ofFile: $0) ?? $0 }) {
            // The file that was written last shows that the backup is complete.
            guard parts.contains(name) || Set(parts).isSuperset(of: [name + ".index", Self.part(0, of: name)])
            else { continue }
            var time = SavedBackup.time(ofName: name)
            if time == nil { time = await folder?.modified(name) }
            let byteCount = parts.filter { $0 == name || $0.last?.isNumber == true }.reduce(0) { $0 + (sizes[$1] ?? 0) }
            let trial: SavedBackup.Trial =
                parts.contains(name + ".passed") ? .passed : parts.contains(name + ".earlier") ? .notPassed : .unknown
            if let time { found.append(SavedBackup(name: name, time: time, byteCount: byteCount, trial: trial)) }
        }
        return found.sorted { ($0.time, $0.name) < ($1.time, $1.name) }
    }

    /// Writes the files that describe a backup, which come before it.
    func begin(_ name: String, _ index: BackupIndex) async throws {
        let list = ([Self.firstLineOfList] + (try await BackupCatalog(of: self).ids)).joined(separator: "\n") + "\n"
        // A bucket has no lock. And a backup must not get the trial of a deleted one with the same name.
        guard try await files.paths(name, after: "").isEmpty else {
            throw Failure(.busy, "\(name) exists already: another site may be writing backups to the same place")
        }
        do {
            try await files.save(index.bytes, as: name + ".index")
            try await files.save(Array(list.utf8), as: name + ".earlier")
        } catch {
            try? await delete(name)
            throw error
        }
    }

    /// The ids of the backups that were here when another one was begun.
    func backups(before name: String) async throws -> Set<String> {
        let list = try await files.content(of: name + ".earlier", upTo: nil) ?? []
        return Set(String(decoding: list, as: UTF8.self).split(separator: "\n").dropFirst().map(String.init))
    }

    func notePassedTrial(of name: String) async throws {
        try await files.save(Array("This backup has passed its trial restore.\n".utf8), as: name + ".passed")
    }

    /// Copies a snapshot file here. The backup gets its name once it is complete, and was read back without errors.
    func save(_ backup: BackupContents, as name: String) async throws {
        let file = try PosixFileSystem().open(backup.file, .read)
        let size = Int(try file.size())
        let parts = folder == nil ? (size + Self.partBytes - 1) / Self.partBytes : 1
        let index = BackupIndex(parts: parts, byteCount: size, history: backup.history, pictures: backup.pictures)
        try await begin(name, index)
        do {
            if let folder {
                return try await blocking { () throws in
                    try BackupFile("\(folder.path)/\(name)", isShared: true).copy(backup.file)
                }
            }
            for number in (0..<parts).reversed() {
                let bytes = try await blocking { () throws in
                    try file.readRange(UInt64(number * Self.partBytes), count: Self.partBytes)
                }
                let path = number == 0 ? name : Self.part(number, of: name)
                try await files.save(bytes, as: path)
                guard try await files.content(of: path, upTo: nil) == bytes else {
                    throw CLIError(.failed, "\(path) in \(self) differs from what was written")
                }
            }
        } catch {
            try? await delete(name)
            throw error
        }
    }

    /// The backup as one file, which is a new one at `scratch` unless the folder has it in one part.
    func file(of name: String, orCopyAt scratch: String) async throws -> String {
        if let folder, try await isWhole(name) { return "\(folder.path)/\(name)" }
        try PosixFileSystem().createDirectory(UserDirectories.parent(scratch))
        let copy = BackupFile(scratch)
        do {
            try copy.begin()
            var (number, part) = (0, try await firstPart(of: name, upTo: nil))
            guard part != nil else { throw CLIError(.notFound, "\(self) has no backup \(name)") }
            while let bytes = part {
                try await blocking { () throws in try copy.append(bytes) }
                number += 1
                part = try await files.content(of: Self.part(number, of: name), upTo: nil)
            }
            try await blocking { () throws in try copy.finish() }
        } catch {
            copy.discard()
            throw error
        }
        return scratch
    }

    private func isWhole(_ name: String) async throws -> Bool {
        guard SavedBackup.time(ofName: name) != nil else { return true }
        return try await files.paths(name + ".0", after: "").allSatisfy { Self.serverBackup(ofFile: $0) == nil }
    }

    /// Reads all of a backup.
    /// - Throws: if it is damaged.
    func contents(of name: String, orCopyAt scratch: String) async throws -> BackupContents {
        let file = try await file(of: name, orCopyAt: scratch)
        return try await blocking { () throws in try BackupContents(of: file) }
    }

    private func firstPart(of name: String, upTo count: Int?) async throws -> [UInt8]? {
        if let bytes = try await files.content(of: name, upTo: count) { return bytes }
        return try await files.content(of: Self.part(0, of: name), upTo: count)
    }

    /// The cluster and the log index of a backup; nil if its first bytes are damaged.
    func origin(of name: String) async throws -> (cluster: ClusterID, index: LogIndex)? {
        typealias Snapshot = SnapshotRestoration<PosixFileSystem>
        return Snapshot.origin(inHeader: try await firstPart(of: name, upTo: Snapshot.headerBytes) ?? [])
    }

    /// The history that a server has recorded for its backup.
    func history(of name: String) async throws -> SiteHistory? {
        let start = try await files.content(of: name + ".index", upTo: BackupIndex.firstLineBytes)
        return start.flatMap(BackupIndex.history)
    }

    /// The pictures that a backup's posts and profiles show. A backup in one file of a folder is read for this. For others, the index tells.
    /// - Throws: if the backup is damaged or incomplete.
    func pictures(neededBy name: String) async throws -> Set<BlobID> {
        if folder != nil, try await isWhole(name) { return try await contents(of: name, orCopyAt: "").pictures }
        guard let index = try await files.content(of: name + ".index", upTo: nil).flatMap({ BackupIndex($0) }) else {
            throw CLIError(.failed, "\(name).index is missing or damaged")
        }
        let paths = Set(try await files.paths(name + ".", after: ""))
        for path in (0..<min(max(1, index.parts), 10_000)).dropFirst().map({ Self.part($0, of: name) })
        where !paths.contains(path) {
            throw CLIError(.failed, "\(path) is missing")
        }
        return index.pictures
    }

    func delete(_ name: String) async throws {
        let parts = try await files.paths(name, after: "").filter { Self.serverBackup(ofFile: $0) == name }
        // The file that shows a complete backup goes first.
        for path in parts.sorted() { try await files.delete(path) }
    }

    // MARK: - Pictures

    private static func paths(of picture: BlobID) -> [String] {
        ["\(picturePrefix)\(picture.description.prefix(2))/\(picture)", "\(formerPicturePrefix)\(picture)"]
    }

    private static func picture(at path: String) -> BlobID? {
        BlobID(String(path.suffix(64))).flatMap { paths(of: $0).contains(path) ? $0 : nil }
    }

    /// All pictures here, with their paths. Some may be damaged.
    func pictures() async throws -> [BlobID: [String]] {
        var found: [BlobID: [String]] = [:]
        for prefix in [Self.picturePrefix, Self.formerPicturePrefix] {
            for path in try await files.paths(prefix, after: "") {
                if let id = Self.picture(at: path) { found[id, default: []].append(path) }
            }
        }
        return found
    }

    /// Nil if the picture is missing or damaged.
    func picture(_ id: BlobID) async throws -> [UInt8]? {
        for path in Self.paths(of: id) {
            if let content = try await files.content(of: path, upTo: nil), BlobID(of: content) == id { return content }
        }
        return nil
    }

    /// Those of the pictures that are missing or damaged.
    /// - Parameter show: called with the number of pictures that are read.
    func unreadable(_ pictures: some Sequence<BlobID>, show: (Int) -> Void = { _ in }) async throws -> [BlobID] {
        var found: [BlobID] = []
        for (number, id) in pictures.sorted().enumerated() {
            try Task.checkCancellation()
            if try await picture(id) == nil { found.append(id) }
            show(number + 1)
        }
        return found
    }

    /// Reads a picture; nil if it does not exist.
    typealias PictureSource = (BlobID) async throws -> [UInt8]?

    /// - Parameter show: called with the number of pictures that are done.
    /// - Returns: those that the source does not have.
    func save(
        _ pictures: some Sequence<BlobID>, from source: PictureSource, show: (Int) -> Void = { _ in }
    ) async throws -> [BlobID] {
        var missing: [BlobID] = []
        for (number, id) in pictures.sorted().enumerated() {
            if let content = try await source(id), BlobID(of: content) == id {
                try await files.save(content, as: Self.paths(of: id)[0])
            } else {
                missing.append(id)
            }
            show(number + 1)
        }
        return missing
    }

    // MARK: - The copied log

    /// The files of the copied log: all of them, or those of one history that end at an index or later.
    func logFiles(of history: SiteHistory? = nil, from index: LogIndex = .zero) async throws -> [LogFile] {
        var found: [LogFile] = []
        // Only a server of an earlier release still adds files with the former names, and its work is simply repeated.
        for prefix in history == nil ? [Self.logPrefix, Self.formerLogPrefix] : [Self.logPrefix] {
            let (own, first) = history.map { ("\($0)-", prefix + LogFile.beginning(of: $0, last: index)) } ?? ("", "")
            found += try await files.paths(prefix + own, after: first).compactMap(LogFile.init(path:))
        }
        return found
    }

    /// Nil if the file is missing.
    func content(of file: LogFile) async throws -> [UInt8]? { try await files.content(of: file.path, upTo: nil) }

    /// Reads many pieces, some at once. A file that has vanished has no entries.
    func pieces(_ list: some Collection<LogFile>) async throws -> [LogPiece.Read] {
        try await withThrowingTaskGroup(of: (Int, LogPiece.Read).self) { group in
            for (number, file) in list.enumerated() {
                group.addTask { (number, LogPiece.read(try await content(of: file) ?? [], of: file)) }
            }
            return try await group.reduce(into: []) { $0.append($1) }.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }

    /// - Throws: the first refusal, once all other files are deleted.
    func delete(_ list: [LogFile]) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            var refusal: (any Error)?
            for (number, file) in list.enumerated() where !Task.isCancelled {
                if number >= 16, case .failure(let error)? = await group.nextResult() { refusal = refusal ?? error }
                group.addTask { try await files.delete(file.path) }
            }
            while let result = await group.nextResult() {
                if case .failure(let error) = result { refusal = refusal ?? error }
            }
            if let refusal { throw refusal }
        }
    }

    /// The file that servers wrote here before release 0.5.0: see `RestoreService`.
    static func latestState(of cluster: some CustomStringConvertible) -> String { "latest-state-\(cluster)" }
}

extension LogFile {
    /// Nil for any other file.
    fileprivate init?(path: String) {
        let isFormer = path.hasPrefix(BackupPlace.formerLogPrefix)
        guard isFormer || path.hasPrefix(BackupPlace.logPrefix) else { return nil }
        self.init(name: String(path.dropFirst((isFormer ? BackupPlace.formerLogPrefix : BackupPlace.logPrefix).count)))
        hasFormerPath = isFormer
    }

    var path: String { (hasFormerPath ? BackupPlace.formerLogPrefix : BackupPlace.logPrefix) + name }
}

/// The place for the backups of a server, by its settings.
struct BackupSetting: Sendable {
    var place: BackupPlace
    /// False for the default folder.
    var isNamed: Bool
    /// The settings with which another process reaches a bucket.
    var settings: [Setting: String] = [:]
}
