import Raft

/// The snapshots in a data directory, and whether they are usable, for operators. Reading them changes nothing and takes no lock.
public struct SnapshotInspection: Sendable, Equatable {
    public var file: String
    public var place: SnapshotPlace
    /// The size of the file, and of the state in it as far as it is readable.
    public var fileBytes: UInt64
    public var payloadBytes: UInt64
    /// The members in the snapshot's configuration, and the node that created it. Empty and nil if the beginning is damaged.
    public var members: [Member]
    public var node: NodeID?
    /// Why the file is unusable; nil if all checksums are right.
    public var problem: String?
    /// The first bytes of the state.
    package var beginning: [UInt8] = []

    /// The path that a full copy has, if there is one: see `SnapshotStore.fullCopies`.
    package var fullCopy: String { file.dropLast(place.fileName.count) + FileNames.fullPrefix + place.fileName }

    /// Reads every snapshot in an initialised data directory to its end, newest first.
    public static func inspect(_ path: String, files: some FileSystem) throws(LogError) -> [SnapshotInspection] {
        do throws(FileSystemError) {
            let owner = try LogIdentity(reading: path, files)
            var found: [SnapshotInspection] = []
            for name in try files.list(path).reversed() {
                guard let (index, term) = FileNames.snapshotPlace(name) else { continue }
                let file = try files.open(join(path, name), .read)
                defer { file.close() }
                var this = SnapshotInspection(
                    file: join(path, name), place: SnapshotPlace(index: LogIndex(index), term: Term(term)),
                    fileBytes: try file.size(), payloadBytes: 0, members: [], node: nil, problem: nil)
                this.read(files, this.place, owner.cluster)
                found.append(this)
            }
            return found
        } catch {
            throw .failed(error)
        }
    }

    /// Reads a saved snapshot of any cluster to its end.
    public static func inspect(file path: String, files: some FileSystem) throws(LogError) -> SnapshotInspection {
        do throws(FileSystemError) {
            let file = try files.open(path, .read)
            defer { file.close() }
            var this = SnapshotInspection(
                file: path, place: SnapshotPlace(index: .zero, term: .zero), fileBytes: try file.size(),
                payloadBytes: 0, members: [], node: nil, problem: nil)
            this.read(files, nil, nil)
            return this
        } catch {
            throw .failed(error)
        }
    }

    /// - Parameters:
    ///   - expected: the required place; nil to accept any.
    ///   - cluster: the required cluster; nil to accept any.
    private mutating func read(_ files: some FileSystem, _ expected: SnapshotPlace?, _ cluster: ClusterID?) {
        do throws(SnapshotError) {
            var reader = try SnapshotReader(file, place: expected, cluster: cluster, files: files)
            place = SnapshotPlace(index: reader.metadata.index, term: reader.metadata.term)
            members = reader.metadata.configuration.members
            node = reader.node
            while let chunk = try reader.nextChunk() {
                if payloadBytes == 0 { beginning = Array(chunk.prefix(64)) }
                payloadBytes += UInt64(chunk.count)
            }
        } catch {
            problem = error.description
        }
    }
}
