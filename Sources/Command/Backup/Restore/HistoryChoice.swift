import Microblog
import Raft

/// Finds the history that a site has really continued.
///
/// That is usually the one that ends last. But a restored copy may have run beside the site: as a trial that was forgotten, or because the site
/// moved while its old machine still ran. Of two such histories, people have continued the one in which they wrote last.
struct HistoryChoice {
    /// The search for a history's last post gives up after so many pieces.
    private static let (searchedPieces, piecesAtOnce) = (1_024, 16)

    let place: BackupPlace
    let catalog: BackupCatalog

    /// The end of each history, the best first.
    func offers() async throws -> [HistoryEnd] {
        let ends = catalog.ends
        var continued: [HistoryEnd] = []
        for end in ends.sorted(by: { $0.history.began < $1.history.began }) {
            let rivals = continued.filter { Self.overlap($0, end) }
            var latest = WallTime.epoch
            for rival in rivals { latest = max(latest, try await lastWrite(in: rival, after: end.history.began)) }
            if !rivals.isEmpty, try await lastWrite(in: end, after: end.history.began) <= latest { continue }
            continued = continued.filter { !rivals.contains($0) } + [end]
        }
        return ends.filter(continued.contains) + ends.filter { !continued.contains($0) }
    }

    /// Whether people wrote in another history while this one went on.
    func hasRival(_ history: SiteHistory?) async throws -> Bool {
        let ends = catalog.ends
        guard let own = ends.first(where: { $0.history == history }) else { return false }
        for other in ends where other != own && Self.overlap(own, other) {
            if try await lastWrite(in: other, after: max(own.history.began, other.history.began)) > .epoch {
                return true
            }
        }
        return false
    }

    private static func overlap(_ one: HistoryEnd, _ other: HistoryEnd) -> Bool {
        one.history.isOfSameSite(as: other.history)
            && min(one.time, other.time) > max(one.history.began, other.history.began)
    }

    /// When somebody last wrote a post, or a program a tuple; `epoch` if not after the time.
    private func lastWrite(in end: HistoryEnd, after time: WallTime) async throws -> WallTime {
        let pieces = catalog.log(of: end.history)?.unmerged.filter { $0.hasEntries && $0.piece?.time ?? .epoch > time }
        var rest = (pieces ?? []).suffix(Self.searchedPieces)
        while !rest.isEmpty {
            let entries = try await place.pieces(rest.suffix(Self.piecesAtOnce)).flatMap(\.entries)
            if let found = entries.filter(\.isByUsers).compactMap(\.time).max(), found > time { return found }
            rest = rest.dropLast(Self.piecesAtOnce)
        }
        return .epoch
    }
}
