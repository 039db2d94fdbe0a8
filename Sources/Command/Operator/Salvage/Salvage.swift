import ByteCoding
import Cluster
import Foundation
import InputFiles
import Microblog
import Raft
import TupleFiles
import TupleSpace
import WriteAheadLog

/// Makes a full snapshot of all that is readable in a damaged directory, and restores it like a backup.
struct Salvage {
    /// The tuples of a larger full snapshot go through a tuple file.
    private static let bytesInMemory: UInt64 = 64 << 20

    let damaged: DamagedDirectory
    let log: SalvagedLog
    /// The folder with the copy of the log.
    let scratch: String
    let keepsOutdated: Bool
    let now = MachineClock.wallMilliseconds

    /// Fills the new data directory. No server starts there before this has finished.
    func perform(to target: String, as plan: ServerPlan) throws -> (report: SalvageReport, federates: Bool) {
        var (report, snapshot, later) = try saveState()
        let (files, staged) = (PosixFileSystem(), scratch + "/new")
        try SnapshotRestoration(snapshot, files: files).restore(
            to: staged, cluster: plan.cluster, own: plan.own.member(id: NodeID(.random(in: 1 ... .max))), at: now,
            later: later, holder: "operator salvage")
        let contents = try BackupContents(of: snapshot)
        report.pictures = contents.pictures.count
        report.lostPictures = try damaged.copyPictures(contents.pictures, to: staged)
        try damaged.copyCertificates(to: staged)
        try NewFile.make("\(staged)/\(SalvageReport.fileName)", Array(report.text.utf8), mode: 0o640)
        try NewCluster(plan: plan, data: staged).keepPlan()
        // A server refuses a directory with files but without an identity.
        for name in try files.list(staged).filter({ $0 != "identity" }) + ["identity"] {
            try files.rename("\(staged)/\(name)", to: "\(target)/\(name)")
            try files.syncDirectory(target)
        }
        return (report, contents.federates)
    }

    /// - Returns: also the path of the full snapshot, and the latest state if the site needs a restore.
    private func saveState() throws -> (SalvageReport, snapshot: String, later: [UInt8]) {
        var state = try readState()
        var report = SalvageReport(
            losses: state.losses, keepsOutdated: keepsOutdated, logDamage: log.damage, entries: log.entries.count,
            tuples: state.machine.tupleCount - state.losses.count, clock: state.machine.corrections)
        let site = SalvagedSite(state.machine)
        var (opening, later) = (SalvageReport.Opening.afterRestore, [UInt8]())
        if let origin = log.origin, !site.hasFinished(restoreAt: WallTime(milliseconds: origin.time)), log.damage == nil
        {
            later = origin.later
        } else if log.damage != nil {
            later =
                try damaged.contents(of: RestoreService.latestStateFile(inData: damaged.path)) ?? log.origin?.later
                ?? []
        } else if site.hasAccounts {
            let doubt = doubt(about: state.losses)
            try state.perform(
                site.steps(
                    toFinishAt: WallTime(milliseconds: now), cluster: "\(log.identity.cluster)", closes: doubt != nil))
            opening = doubt.map { .byAdmin($0) } ?? .atOnce
        }
        if site.hasAccounts { report.opening = opening }
        Terminal.progress("writing the new data directory\n")
        return (report, try state.save(term: log.lastTerm, configuration: log.configuration), later)
    }

    func readState() throws -> SalvagedState<PosixFileSystem> {
        var settings = TupleFolder.Settings()
        settings.spilledAbove = Self.bytesInMemory
        // `save` reports a failure of the new file.
        let tuples = TupleFolder(scratch, files: PosixFileSystem(), settings: settings) { _ in }
        var state = SalvagedState(in: StateStore(snapshots: log.snapshots, tuples: tuples))
        if let snapshot = log.snapshot {
            let bar = ProgressBar("reading the tuple file", total: 100)
            let place = SnapshotPlace(index: snapshot.index, term: snapshot.term)
            try state.load(place, tupleFileIn: damaged.path, keepsOutdated: keepsOutdated) { bar.show(100 * $0 / $1) }
            bar.end()
        }
        let bar = ProgressBar("applying the log", total: log.entries.count)
        for (number, entry) in log.entries.enumerated() {
            state.replay(entry)
            bar.show(number + 1)
        }
        bar.end()
        return state
    }

    /// Why the site may show something that was deleted or hidden; nil if it cannot.
    private func doubt(about losses: SalvagedState<PosixFileSystem>.Losses) -> String? {
        if keepsOutdated, losses.outdated > 0 { return "deleted posts may be back" }
        if !losses.refusals.isEmpty { return "some of the last changes may have had another result" }
        guard log.configuration.isJoint || log.configuration.voters != [log.identity.node] else { return nil }
        return "another server's log may have later deletions and blocks"
    }
}
