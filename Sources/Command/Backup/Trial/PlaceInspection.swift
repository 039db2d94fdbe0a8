import Blobs
import Foundation
import Glibc
import Localization
import Microblog
import Raft

import TupleJSON
import WebBasics

/// A trial restore for `snapshot inspect`. It reads every file that a restore may need, and writes only to a scratch folder.
struct PlaceInspection: Sendable {
    let place: BackupPlace
    /// The backup that chooses the history; nil if only the place was named.
    let backup: String?
    let goal: RestoreGoal?
    let command: OfferCommand

    /// - Parameter parent: the directory for the scratch folder.
    /// - Throws: also if something is damaged or missing.
    func show(in parent: String?, asJSON: Bool) async throws {
        let parent = parent.map(UserDirectories.expanded) ?? ProcessInfo.processInfo.environment["TMPDIR"] ?? "/var/tmp"
        let scratch = "\(parent)/starling-trial-\(UInt64.random(in: 0 ... .max))"
        // It has private posts, so it must go also after Ctrl-C.
        let signals = StopSignals()
        guard mkdir(scratch, 0o700) == 0 else {
            let reason = String(cString: strerror(errno))
            throw CLIError(.failed, "no scratch folder can be made in \(parent): \(reason). Name another by --scratch")
        }
        defer { try? FileManager.default.removeItem(atPath: scratch) }
        let inspection = Task { try await inspect(in: scratch, asJSON: asJSON) }
        let stopping = Task { for await _ in signals.requests { inspection.cancel() } }
        defer { stopping.cancel() }
        do { try await inspection.value } catch is CancellationError { throw CLIError(.failed, "interrupted") }
    }

    private func inspect(in scratch: String, asJSON: Bool) async throws {
        let catalog = try await BackupCatalog(of: place)
        let names = try await place.backups().map(\.name)
        guard !names.isEmpty else {
            throw CLIError(.notFound, "\(place) has no backup, and is not the data directory of a server")
        }
        let choice =
            try await choose(in: catalog, scratch, asJSON: asJSON)
            ?? CommandChoice(place: place, backup: names[0], goal: goal ?? .latest)
        var problems = try await damagedBackups(names, scratch) + damagedLog(catalog.logs.flatMap(\.files))
        var found: RestoreSearch.Found?
        var site: SiteSummary?
        do {
            let restored = try await restore(choice, in: scratch, &problems)
            site = try await ScannedState.read(restored.contents).site
            found = restored
        } catch {
            try Task.checkCancellation()
            problems.append("no restore is possible: \(error)")
        }
        if asJSON {
            let report: JSON = [
                "backup": found.map { .string($0.backup) } ?? .null,
                "known_until": found.map { .string(Timestamp.iso8601($0.reach.knownUntil)) } ?? .null,
                "problems": .array(problems.map { .string($0) }),
            ]
            Terminal.line(report.text)
        } else {
            let files = catalog.logs.reduce(0) { $0 + $1.files.count }
            Terminal.line(
                "\(place): \(Figures.count(names.count, "backup")), \(Figures.count(files, "file")) of the log")
            if let found {
                let until = Decision.text(ofTime: goal == nil ? found.reach.knownUntil : found.reach.stateTime)
                let source = found.backup + (found.isReplayed ? " and the log after it" : "")
                Terminal.line(
                    "  restored on trial: \(source), with \(BackupPictures.count(found.contents.pictures.count))")
                Terminal.line("  a restore would bring back everything until \(until)")
            }
            for line in (site?.terminalLines ?? []) + gaps(in: found?.contents.history, catalog) {
                Terminal.line("  " + line)
            }
            for line in problems.isEmpty ? ["sound"] : problems { Terminal.line("  " + line) }
            for line in choice.otherOffers(command) { Terminal.line(line) }
        }
        guard problems.isEmpty else {
            throw CLIError(.failed, asJSON ? "" : "backups in \(place) are damaged or incomplete")
        }
    }

    private func choose(in catalog: BackupCatalog, _ scratch: String, asJSON: Bool) async throws -> CommandChoice? {
        if let backup { return CommandChoice(place: place, backup: backup, goal: goal ?? .latest) }
        do {
            return try await CommandChoice.choose(in: place, catalog, goal: goal, scratch: scratch)
        } catch let undecided as CommandChoice.Undecided {
            guard asJSON else { throw command.refusal(undecided.offers) }
            let report: JSON = [
                "backup": .null, "known_until": .null,
                "problems": .array([.string(undecided.offers.explanation?.description ?? "")]),
                "offers": .array(undecided.offers.all.map(command.json)),
            ]
            Terminal.line(report.text)
            throw CLIError(.wrongUsage, "")
        }
    }

    /// A gap between two backups is no failure, because a restore of everything begins with the newest one.
    private func gaps(in history: SiteHistory?, _ catalog: BackupCatalog) -> [String] {
        let (own, log) = (catalog.items.filter { catalog.history(of: $0) == history }, catalog.log(of: history))
        return zip(own.dropFirst(), own).filter { (log?.chain(after: $0.index).last?.last ?? $0.index) < $1.index }.map
        {
            "the copied log has a gap, so you cannot restore every minute between \($0.saved.name) and \($1.saved.name)"
        }
    }

    private func damagedBackups(_ names: [String], _ scratch: String) async throws -> [String] {
        let bar = ProgressBar("reading backups", total: names.count)
        defer { bar.end() }
        var problems: [String] = []
        for (number, name) in names.enumerated() {
            try Task.checkCancellation()
            do {
                _ = try await place.contents(of: name, orCopyAt: "\(scratch)/\(name)")
                unlink("\(scratch)/\(name)")
                // Only a folder does without it.
                let index = try await place.files.content(of: name + ".index", upTo: nil)
                if index.map({ BackupIndex($0) == nil }) ?? (place.folder == nil) {
                    problems.append("\(name).index is damaged or missing")
                }
            } catch {
                problems.append("the backup \(name) cannot be used: \(error)")
            }
            bar.show(number + 1)
        }
        return problems
    }

    /// A running server may have deleted a file since the listing. If a restore needs it, the replay says so.
    private func damagedLog(_ files: [LogFile]) async throws -> [String] {
        let bar = ProgressBar("reading the log", total: files.count)
        defer { bar.end() }
        var problems: [String] = []
        for start in stride(from: 0, to: files.count, by: 16) {
            try Task.checkCancellation()
            problems += try await withThrowingTaskGroup(of: String?.self) { group in
                for file in files[start...].prefix(16) {
                    group.addTask {
                        guard let bytes = try await place.content(of: file) else { return nil }
                        let isSound =
                            file.media.map { BlobID(of: bytes) == $0 } ?? LogPiece.read(bytes, of: file).isSound
                        return isSound ? nil : "\(file.path) is damaged"
                    }
                }
                return try await group.reduce(into: []) { if let problem = $1 { $0.append(problem) } }
            }
            bar.show(min(files.count, start + 16))
        }
        return problems.sorted()
    }

    private func restore(_ choice: CommandChoice, in scratch: String, _ problems: inout [String]) async throws
        -> RestoreSearch.Found
    {
        let found = try await choice.find(scratch: scratch)
        // A server would load this state.
        _ = try await ReplayedBackup(found.backup, found.contents, scratch: scratch + "/result", isFrugal: true)
            .machine()
        if let gap = found.reach.gap { problems.append(gap) }
        let bar = ProgressBar("reading pictures", total: found.contents.pictures.count)
        var (lacking, damaged): ([BlobID], [BlobID]) = ([], [])
        let present = try await place.pictures()
        for id in try await place.unreadable(found.contents.pictures, show: bar.show) {
            if try await found.picture(id, from: place) == nil {
                lacking.append(id)
            } else if present[id] != nil {
                damaged.append(id)
            }
        }
        bar.end()
        if !lacking.isEmpty { problems.append("\(BackupPictures.list(lacking)) damaged or missing") }
        if !damaged.isEmpty { problems.append("\(BackupPictures.list(damaged)) damaged, but still in the copied log") }
        return found
    }
}
