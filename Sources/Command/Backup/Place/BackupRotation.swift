import Blobs
import Foundation
import Microblog

/// Deletes a site's old backups in one place, with the pictures and the log that only these need.
///
/// It deletes only backups that servers of this site have made. People may have added their own, and other sites may use the same place.
struct BackupRotation {
    let place: BackupPlace
    let history: SiteHistory
    let retention: Retention
    /// The cluster from which a restore took the site. Releases before 0.5.0 copied no log that would tell.
    var formerCluster: String?
    /// A backup that was just written and read back. Without one, the newest is read again before any other goes.
    var fresh: String?
    /// Whether another place has a sound backup, so that none needs to stay here.
    var isSuperseded = false
    /// A path for a temporary file.
    let scratch: String

    /// - Returns: why some backups cannot be read, and whether the site has any left here.
    /// - Throws: if something stays that should go. All else is deleted even so, because a bucket may lock single files for some time.
    func run(at now: WallTime) async throws -> (damaged: [String: String], hasBackups: Bool) {
        var problem: (any Error)?
        var (sound, count, hasExtra): ([String: Set<BlobID>], Int, Bool) = ([:], 0, false)
        var hasSound = isSuperseded
        var kept: [SavedBackup] = []
        let (backups, clusters) = own(in: try await BackupCatalog(of: place))
        // A wrong clock may have dated other backups later than the fresh one.
        for (old, counts) in backups.sorted(by: { $0.0.name == fresh || $1.0.name != fresh && $0.0.time > $1.0.time }) {
            let isReplaced =
                counts && (count >= retention.count || old.isExtra && hasExtra && old.time >= history.began)
            if hasSound, isReplaced || old.time < retention.oldest {
                do { try await place.delete(old.name) } catch { problem = problem ?? error }
                continue
            }
            kept.append(old)
            // A backup goes only if enough newer ones were read without an error just now.
            sound[old.name] =
                hasSound || old.name == fresh
                ? try? await place.pictures(neededBy: old.name) : try? await read(old.name)
            guard sound[old.name] != nil, counts else { continue }
            (hasSound, hasExtra, count) = (true, hasExtra || old.isExtra, count + (old.isExtra ? 0 : 1))
        }
        let catalog = try await BackupCatalog(of: place)
        let present = catalog.items.filter { $0.mayBelong(to: history) }
        await place.delete(catalog.unneededLog(beside: history, present, keeping: LogCopier.Limits().bytes, at: now))
        try await deleteLeftovers(of: clusters, before: kept.map(\.time).min() ?? now, at: now)
        let damaged = try await place.deleteUnusedPictures(knowing: sound).damaged
        if let problem { throw problem }
        return (damaged, !kept.isEmpty)
    }

    private func read(_ name: String) async throws -> Set<BlobID> {
        defer { unlink(scratch) }
        return try await place.contents(of: name, orCopyAt: scratch).pictures
    }

    /// - Returns: the site's backups, and its clusters. A backup that another copy of the site has made since this history began does not count
    ///   among the kept ones, and goes only by its age.
    private func own(in catalog: BackupCatalog) -> (backups: [(SavedBackup, counts: Bool)], clusters: Set<String>) {
        let logs = catalog.logs.map(\.history).filter { $0.site == history.site }
        let clusters = Set(logs.map(\.cluster) + [history.site, history.cluster] + [formerCluster].compactMap(\.self))
        let found = catalog.items.compactMap { item -> (SavedBackup, counts: Bool)? in
            let isOfSite = item.recorded.map {
                $0.site == history.site && [history.founded, .epoch].contains($0.founded)
            }
            guard isOfSite ?? clusters.contains(item.cluster) else { return nil }
            let isPresent = item.recorded.map { $0.began == history.began } ?? (item.cluster == history.cluster)
            return (item.saved, isPresent || item.saved.time < history.began)
        }
        // Nobody can use a damaged backup, so it goes in its turn.
        let all = found + catalog.damaged.map { ($0, counts: true) }
        return (all.filter { SavedBackup.time(ofName: $0.0.name) != nil }, clusters)
    }

    private func deleteLeftovers(of clusters: Set<String>, before oldest: WallTime, at now: WallTime) async throws {
        // A latest state that is older than all backups helps no restore, and has the passwords of deleted accounts.
        for file in clusters.map(BackupPlace.latestState) {
            let start = try? await place.files.content(of: file, upTo: LatestStateStamp.byteCount)
            let time = LatestStateStamp(start ?? []).time
            if time > .epoch, time < oldest { try await place.files.delete(file) }
        }
        // Another server may still write the parts of a younger backup.
        let begun = try await place.files.topFiles().keys.compactMap(BackupPlace.serverBackup(ofFile:))
        for name in Set(begun).subtracting(try await place.backups().map(\.name))
        where SavedBackup.time(ofName: name) ?? now < now - .days(1) {
            try await place.delete(name)
        }
        try await place.folder?.removeUnfinished()
    }
}

extension BackupPlace {
    /// Reads all backups, and deletes the pictures that none of them needs.
    /// - Parameter read: the pictures of backups that were read already.
    /// - Returns: the number of deleted pictures, and why some backups cannot be read. If there are such backups, all pictures stay, because those
    ///   backups may need them.
    func deleteUnusedPictures(
        knowing read: [String: Set<BlobID>] = [:]
    ) async throws -> (deleted: Int, damaged: [String: String]) {
        // Ask for the pictures first. Another server may be saving a backup, and saves missing pictures again after it.
        var unused = try await pictures()
        var damaged: [String: String] = [:]
        for name in try await folder?.candidates().stowed ?? [] {
            damaged[name] = "\(self)/\(name) is compressed, encrypted, damaged or out of reach"
        }
        for name in try await backups().map(\.name) {
            do {
                let needed = if let known = read[name] { known } else { try await pictures(neededBy: name) }
                for id in needed { unused[id] = nil }
            } catch { damaged[name] = "\(error)" }
        }
        guard damaged.isEmpty else { return (0, damaged) }
        // A locked picture must not keep the others.
        var problem: (any Error)?
        for path in unused.values.joined() {
            try Task.checkCancellation()
            do { try await files.delete(path) } catch { problem = problem ?? error }
        }
        if let problem { throw problem }
        return (unused.count, [:])
    }
}
