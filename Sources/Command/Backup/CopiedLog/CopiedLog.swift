import Microblog
import Raft

/// The files that a place has of one history's log. Pieces may overlap, because servers merge small ones and take over from each other.
struct CopiedLog: Sendable {
    let history: SiteHistory
    /// Ascending by their last index.
    let files: [LogFile]

    init(_ history: SiteHistory, _ files: [LogFile]) {
        self.history = history
        self.files = files.sorted { $0.last < $1.last }
    }

    var pieces: [LogFile] { files.filter { $0.piece != nil } }

    /// The pieces that are not a part of a later, merged one.
    var unmerged: [LogFile] {
        // Every piece that has been passed ends at the same index as the next one, or later.
        var first = LogIndex(.max)
        let all = pieces.compactMap { file in file.piece.map { (file: file, first: $0.first) } }
        return all.sorted { ($0.file.last, $1.first) > ($1.file.last, $0.first) }.filter { piece in
            defer { first = min(first, piece.first) }
            // An empty piece tells until when the site was idle.
            return piece.first < first || !piece.file.hasEntries
        }.reversed().map(\.file)
    }

    /// The fewest pieces that continue the log from an index, up to the first gap.
    func chain(after index: LogIndex, without damaged: Set<LogFile> = []) -> [LogFile] {
        let later = files.compactMap { file in
            file.last > index && !damaged.contains(file) ? file.piece.map { (file: file, first: $0.first) } : nil
        }.sorted { $0.first < $1.first }
        var (chain, reached, rest) = ([LogFile](), index, later[...])
        while true {
            let fitting = rest.prefix { $0.first <= reached.next }
            guard let best = fitting.map(\.file).max(by: { $0.last < $1.last }), best.last > reached else {
                return chain
            }
            rest = rest.dropFirst(fitting.count)
            chain.append(best)
            reached = best.last
        }
    }

    /// Until when the site is known to have had no entry after an index.
    func time(at index: LogIndex) -> WallTime? { files.filter { $0.last == index }.compactMap { $0.piece?.time }.max() }

    /// The files that no restore needs, and the oldest ones that exceed a limit.
    /// - Parameters:
    ///   - oldest: the index of the history's oldest backup; nil if it has none.
    ///   - bytes: the limit for the files before `newest`. Without it, a busy queue would fill any disk.
    ///   - newest: the index of the newest backup that can be trusted. The later files always stay.
    func unneeded(from oldest: LogIndex?, keeping bytes: Int, before newest: LogIndex, at now: WallTime) -> [LogFile] {
        guard let oldest else { return files }
        // Somebody may be copying the folder, and have listed it before the merge.
        let old = CopiedLog(history, pieces.filter { $0.piece?.time ?? now < now - .days(1) })
        let (merged, counted) = (Set(old.files).subtracting(old.unmerged), Set(unmerged))
        var room = bytes
        return files.reversed().filter { file in
            guard !merged.contains(file), file.last >= oldest else { return true }
            guard file.last < newest else { return false }
            if file.media != nil || counted.contains(file) { room -= file.byteCount }
            return room < 0
        }
    }
}
