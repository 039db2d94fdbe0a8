import Blobs
import TupleFiles
import TupleSpace
import WebBasics
import WriteAheadLog

/// Tells the operator what a salvage has saved, and what is lost.
struct SalvageReport {
    static let fileName = "salvage-report.txt"

    /// What the site does at its first start.
    enum Opening {
        case atOnce
        /// It waits for an admin, for this reason.
        case byAdmin(String)
        case afterRestore
    }

    let losses: SalvagedState<PosixFileSystem>.Losses
    let keepsOutdated: Bool
    let logDamage: String?
    let entries: Int
    let tuples: Int
    let clock: ClockCorrections
    /// Nil if there are no accounts.
    var opening: Opening?
    var pictures = 0
    var lostPictures: [BlobID] = []

    var summary: [String] {
        let saved =
            "Saved: \(Figures.count(tuples, "tuple")) and \(Figures.count(pictures - lostPictures.count, "picture file")), "
            + "with \(Figures.count(entries, "log entry", "log entries")) after the snapshot."
        return [saved] + (problems.isEmpty ? ["Nothing is lost."] : problems)
    }

    private var problems: [String] {
        var lines: [String] = []
        if losses.count > 0 {
            let cause =
                losses.isFileMissing
                ? "is missing"
                : losses.unreadablePages > 0
                    ? "has \(Figures.count(losses.unreadablePages, "unreadable page"))" : "does not fit the snapshot"
            lines.append(
                "Lost: \(Figures.count(losses.count, "old tuple")), such as posts and likes, because the tuple file \(cause)."
            )
        }
        if losses.outdated > 0 {
            let outdated =
                "\(Figures.count(losses.outdated, "readable tuple")) that may have been deleted or edited since"
            lines.append(keepsOutdated ? "Kept: \(outdated)." : "Left out: \(outdated). See --keep-outdated.")
        }
        if !losses.refusals.isEmpty {
            lines.append(
                "Refused: \(Figures.count(losses.refusals.count, "transaction")) of the log that may have needed lost tuples."
            )
        }
        if let logDamage { lines.append("Lost: any later writes, because \(logDamage).") }
        if !lostPictures.isEmpty {
            lines.append(
                "Missing or damaged: \(Figures.count(lostPictures.count, "picture file")). An object store, another server or a backup may have them."
            )
        }
        return lines
    }

    /// The summary, and a line for each loss.
    var text: String {
        var lines = summary + [""]
        for (id, space) in losses.named {
            lines.append(
                "tuple \(id) in \(space ?? "an unknown space"), written \(Timestamp.iso8601(milliseconds: clock.time(of: id)))"
            )
        }
        if losses.count > losses.named.count {
            lines.append("\(Figures.count(losses.count - losses.named.count, "tuple")) of which no id is left")
        }
        lines += losses.refusals.map { "transaction at log index \($0)" } + lostPictures.map { "picture \($0)" }
        return lines.joined(separator: "\n") + "\n"
    }

    var advice: String? {
        switch opening {
        case nil: nil
        case .atOnce: "Members stay signed in, and keep their passkeys."
        case .byAdmin(let reason):
            "Members keep their passkeys. The site stays closed, because \(reason). Open it with: starling admin reopen"
        case .afterRestore:
            "The site starts as after a restore from a backup, and /admin lists what was undone. If it stays closed: starling admin reopen"
        }
    }
}
