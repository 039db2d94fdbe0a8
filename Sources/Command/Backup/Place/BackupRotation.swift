import Blobs
import Foundation
import Microblog
import PluralNouns

/// Deletes a site's replaced backups in one place, with the pictures and the log that only these need. `RetainedBackup` has the rule.
///
/// It deletes only backups that servers of this site have made. People may have added their own, and other sites may use the same place.
struct BackupRotation {
    let place: BackupPlace
    let history: SiteHistory
    let plan: BackupPlan
    /// The cluster from which a restore took the site. Releases before 0.5.0 copied no log that would tell.
    var formerCluster: String?
    /// The place that the settings name, if `place` is a former folder. Its backups then replace those here.
    var successor: BackupPlace?

    /// A file that cannot be deleted does not keep the others, because a bucket may lock single files for some time.
    func run(at now: WallTime) async throws -> RotationResult {
        let before = try await BackupCatalog(of: place)
        let all = try await own(in: before, of: place)
        var later: [RetainedBackup] = []
        if let successor {
            let found = try await own(in: BackupCatalog(of: successor), of: successor)
            let known = Set(all.map(\.id))
            later = await sound(found.filter { !known.contains($0.id) }, in: successor).backups
        }
        // Only backups that stay, and that can be read now, replace others.
        let due = Set(all.filter { $0.isReplaced(by: all + later, nights: plan.kept, in: history) }.map(\.id))
        let (staying, pictures) = await sound(all.filter { !due.contains($0.id) }, in: place)
        later += staying
        var (kept, refusal): ([RetainedBackup], (any Error)?) = ([], nil)
        for old in all {
            // A backup that cannot be read still shows that its history goes on, so both verdicts must agree.
            guard due.contains(old.id), old.isReplaced(by: later, nights: plan.kept, in: history) else {
                kept.append(old)
                continue
            }
            do { try await place.delete(old.saved.name) } catch { refusal = refusal ?? error }
        }
        let catalog = try await BackupCatalog(of: place)
        let present = catalog.items.filter { $0.mayBelong(to: history) }
        let log = catalog.unneededLog(beside: history, present, keeping: LogCopier.Limits().bytes, at: now)
        do { try await place.delete(log) } catch { refusal = refusal ?? error }
        let oldest = kept.map(\.saved.time).min() ?? now
        do { try await deleteLeftovers(of: clusters(in: before), before: oldest, at: now) } catch {
            refusal = refusal ?? error
        }
        var result = RotationResult()
        do { result.damaged = try await place.deleteUnusedPictures(knowing: pictures).damaged } catch {
            refusal = refusal ?? error
        }
        try Task.checkCancellation()
        result.isEmptied = kept.isEmpty
        result.keptReason =
            refusal.map { "a file cannot be deleted: \($0)" }
            ?? catalog.failure.map { "a backup cannot be read: \($0)" } ?? delay(of: kept, beside: later, at: now)
        return result
    }

    /// - Returns: those of the backups that can be read, and the pictures that each of them needs.
    private func sound(
        _ backups: [RetainedBackup], in place: BackupPlace
    ) async -> (backups: [RetainedBackup], pictures: [String: Set<BlobID>]) {
        var pictures: [String: Set<BlobID>] = [:]
        for backup in backups where backup.item != nil {
            pictures[backup.saved.name] = try? await place.pictures(neededBy: backup.saved.name)
        }
        return (backups.filter { pictures[$0.saved.name] != nil }, pictures)
    }

    /// Says why the first backup is older than the manual promises; nil if it is not.
    private func delay(of kept: [RetainedBackup], beside later: [RetainedBackup], at now: WallTime) -> String? {
        // Without nightly backups, those by hand are meant to stay. Releases before 0.7.0 named them like nightly ones.
        let dated = kept.filter { one in
            let isByHand = one.saved.kind == .byHand || one.saved.trial == .unknown && kept.count <= plan.kept
            return one.saved.time <= now && (plan.isNightly || !isByHand)
        }
        let first = dated.filter { !dated.contains(where: $0.isLater) }.min { $0.saved.time < $1.saved.time }
        guard let first else { return nil }
        let days = BackupPlan.nights(from: first.earliestTime(before: now), to: now)
        guard days > plan.kept else { return nil }
        let nights = plan.kept - RetainedBackup.passedNights(first.successors(among: later, in: history))
        let end =
            plan.isNightly
            ? "It stays for up to \(nights, "more night") with a passed trial"
            : "Only nightly backups replace it: switch them on, or delete it"
        return "\(first.saved.name) is \(days, "day") old. \(end)"
    }

    private func clusters(in catalog: BackupCatalog) -> Set<String> {
        let logs = catalog.logs.map(\.history).filter { $0.site == history.site }
        return Set(logs.map(\.cluster) + [history.site, history.cluster] + [formerCluster].compactMap(\.self))
    }

    /// The backups that the site's servers have made. A backup with a damaged header names no site, and nobody can use it, so it goes in its turn.
    private func own(in catalog: BackupCatalog, of place: BackupPlace) async throws -> [RetainedBackup] {
        let clusters = clusters(in: catalog)
        var found = catalog.damaged.map { RetainedBackup($0) }
        for item in catalog.items {
            let isOfSite = item.recorded.map {
                $0.site == history.site && [history.founded, .epoch].contains($0.founded)
            }
            guard isOfSite ?? clusters.contains(item.cluster) else { continue }
            let earlier = item.saved.trial == .unknown ? nil : try await place.backups(before: item.saved.name)
            found.append(
                RetainedBackup(
                    item.saved, item: item, history: catalog.history(of: item), earlier: earlier ?? []))
        }
        return found.filter { $0.saved.kind != nil }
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
