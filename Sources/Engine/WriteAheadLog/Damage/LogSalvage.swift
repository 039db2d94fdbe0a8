import PluralNouns
import Raft

/// The latest state that the files of a damaged directory lead to: an intact snapshot, and the intact entries that follow it without a gap.
/// Reading it changes nothing.
public struct LogSalvage: Sendable {
    /// Nil if the entries begin with the first one, or if nothing is left.
    public private(set) var snapshot: SnapshotMetadata?
    /// The entries after the snapshot, committed or not.
    public private(set) var entries: [Entry] = []
    /// Why later writes may be missing; nil if none is.
    public private(set) var damage: String?

    private var last: (term: Term, index: LogIndex) {
        (entries.last?.term ?? snapshot?.term ?? .zero, entries.last?.index ?? snapshot?.index ?? .zero)
    }

    /// - Parameters:
    ///   - path: the directory with the segments. It need not be locked or writable.
    ///   - first: the cluster's first configuration.
    public static func read<Files: FileSystem>(
        _ path: String, of identity: LogIdentity, first: Configuration, snapshots: SnapshotStore<Files>, files: Files
    ) throws(LogError) -> LogSalvage {
        let names = try reading { () throws(FileSystemError) in try files.list(path) }
        let places = try reading { () throws(FileSystemError) in try snapshots.places() }
        let base = SnapshotMetadata(index: .zero, term: .zero, configuration: first, configurationIndex: .zero)
        func salvage(_ segments: [SegmentFile]) throws(LogError) -> LogSalvage {
            let remains = try LogRemains(of: segments, in: path, identity: identity, base: base, files: files)
            return LogSalvage(remains.replay, places: places) { try? snapshots.verify($0) }
        }
        let wasCut = names.contains(FileNames.repair)
        let all = try SegmentFile.all(among: names, in: path, of: identity, files: files, withSetAside: wasCut)
        var best = try salvage(all.filter { !$0.isSetAside })
        guard wasCut else { return best }
        best.damage = best.damage ?? "an earlier start has found damage in the log"
        for count in all.indices.map({ $0 + 1 }) where try isCut(all, after: count, in: path, identity, files) {
            let uncut = try salvage(Array(all.prefix(count)))
            if uncut.last >= best.last { best = uncut }
        }
        return best
    }

    /// Whether a start has found damage when the log consisted of the first `count` segments. It has then set the last one aside, or has
    /// ended it before later batches.
    private static func isCut(
        _ all: [SegmentFile], after count: Int, in path: String, _ identity: LogIdentity, _ files: some FileSystem
    ) throws(LogError) -> Bool {
        let (last, next) = (all[count - 1], all.dropFirst(count).first)
        if last.isSetAside { return next?.isSetAside != true }
        guard let header = next?.header, next?.isSetAside == false else { return false }
        let file = join(path, last.name)
        let bytes = try reading { () throws(FileSystemError) in try files.readableContents(of: file).bytes }
        let salt = SegmentHeader.salt(identity, id: last.id)
        return bytes.withUnsafeBytes { IntactRecords($0, salt: salt, limit: nil) }.lastCountingBatch > header.firstBatch
    }

    /// - Parameters:
    ///   - places: the snapshots' files, newest first.
    ///   - verify: returns nil if a file is damaged.
    private init(_ replay: PartialReplay, places: [SnapshotPlace], verify: (SnapshotPlace) -> SnapshotMetadata?) {
        // A start marks an older snapshot if the tuple file does not fit the newest.
        let marked = places.filter { $0.index == replay.marked.index && !replay.isMarkInDoubt }
        let beginning = SnapshotPlace(index: .zero, term: .zero)
        for place in marked + places.filter({ !marked.contains($0) }) + [beginning] {
            let following = Self.entries(after: place, in: replay.runs)
            guard (following.last?.term ?? place.term, following.last?.index ?? place.index) > last else { continue }
            let metadata = place == beginning ? nil : verify(place)
            if metadata != nil || place == beginning { (snapshot, entries) = (metadata, Array(following)) }
        }
        damage = loss(in: replay)
    }

    /// The entries after a snapshot in the last run that continues it.
    private static func entries(after place: SnapshotPlace, in runs: [[Entry]]) -> ArraySlice<Entry> {
        let run = runs.last { $0.first?.index == place.index.next || $0.term(at: place.index) == place.term }
        return run?.drop { $0.index <= place.index } ?? []
    }

    private func loss(in replay: PartialReplay) -> String? {
        let last = last
        let reached = replay.lastRun.last.map { ($0.term, $0.index) <= last }
        if last.index >= replay.marked.index,
            reached ?? replay.missingThrough.map({ $0 <= snapshot?.index ?? .zero }) ?? false
        {
            return nil
        }
        let later = Set(replay.runs.joined().map(\.index).filter { $0 > last.index }).count
        let cause =
            last.index < replay.marked.index
            ? "the snapshot at log index \(replay.marked.index) cannot be used, and the log lacks entry \(last.index.next)"
            : "the log is damaged or missing after entry \(last.index)"
        return later == 0
            ? cause : "\(cause). That leaves out \(later, "intact entry", "intact entries"), written after the gap"
    }
}
