import Blobs
import ByteCoding
import Microblog
import Raft
import TupleSpace
import WriteAheadLog

/// A summary of a snapshot file. Reading it checks every byte, but needs no memory for its state.
struct BackupContents: Sendable {
    let file: String
    let cluster: ClusterID
    let metadata: SnapshotMetadata
    /// The time of its last entry.
    let time: WallTime
    let digest: UInt64
    /// Nil if it was made during a restore.
    let history: SiteHistory?
    /// The time of the state with which a restore began that history; nil if it is unknown.
    let start: WallTime?
    /// The pictures that its posts and profiles show.
    let pictures: Set<BlobID>
    let federates: Bool

    init(of file: String) throws {
        var (media, settings) = (
            BlogSpaces.withPictures.map { SnapshotTuples(of: $0) }, SnapshotTuples(of: BlogSpaces.settings)
        )
        var (found, small): (Set<BlobID>, [[Value]]) = ([], [])
        var problem: MalformedBytes?
        let snapshot = SnapshotRestoration(file, files: PosixFileSystem())
        metadata = try snapshot.verify { chunk in
            guard problem == nil else { return }
            do throws(MalformedBytes) {
                for number in media.indices { try media[number].consume(chunk) { found.formUnion($0.blobs) } }
                try settings.consume(chunk) { if $0.fields.count == 2 { small.append($0.fields) } }
            } catch {
                problem = error
            }
        }
        if let problem { throw CLIError(.failed, "\(file) is damaged: \(problem)") }
        self.file = file
        cluster = try snapshot.cluster()
        time = WallTime(milliseconds: settings.wallStamp)
        digest = settings.digest
        // A restore records its history only at its end.
        let isRestoring = small.contains(RestoreStage.running.fields)
        history = isRestoring ? nil : SiteHistory(of: "\(cluster)", settings: small)
        start = small.lazy.compactMap(SiteOrigin.init).first.flatMap {
            $0.rolledBack == nil ? $0.reach?.stateTime : nil
        }
        pictures = found
        federates = small.contains { FederationSetting($0)?.state == .on }
    }
}
