import ClusterStatus
import Localization

/// A problem of the site although its servers may all answer, and what to do about it.
struct ClusterWarning: Encodable, Sendable {
    let heading: String
    let text: String

    /// The most serious comes first.
    static func all(_ status: ClusterStatus, _ say: Language) -> [ClusterWarning] {
        var warnings: [ClusterWarning] = []
        if !status.foreignServers.isEmpty {
            let names = say.list(status.foreignServers)
            let text = say(
                "Another site runs on \(names). Stop the servers of the unwanted site, and empty their data directories."
            )
            warnings.append(ClusterWarning(heading: say("The servers serve two sites"), text: text))
        }
        if status.conditions.contains(.upgrading) {
            let text = say(
                "Upgraded servers show no posts until all servers are upgraded. Upgrade the others, and start any that is down."
            )
            warnings.append(ClusterWarning(heading: say("The upgrade is not finished"), text: text))
        }
        if status.lostPictures > 0 {
            let count = say.number(Int(clamping: status.lostPictures))
            let text = say("Picture and video files that no server has: \(count). A backup may still have them.")
            warnings.append(ClusterWarning(heading: say("Files are lost"), text: text))
        }
        for condition in status.conditions where !condition.closesSite {
            let heading = condition == .memoryFull ? say("The memory is full") : say("The room for posts is full")
            let text = say("New data may be refused. Delete data, or enlarge the smallest server.")
            warnings.append(ClusterWarning(heading: heading, text: text))
        }
        if status.scarcePictures > 0 {
            let count = say.number(Int(clamping: status.scarcePictures))
            let names = say.list(status.lackingPictures.map(\.name))
            let text = say(
                "Picture and video files with too few copies: \(count). Replace no disk until they have reached \(names)."
            )
            warnings.append(ClusterWarning(heading: say("Files are being copied"), text: text))
        }
        if !status.slowDisks.isEmpty {
            let text = say("Every change waits for a slow disk. Check the disks of \(say.list(status.slowDisks)).")
            warnings.append(ClusterWarning(heading: say("Saving is slow"), text: text))
        }
        return warnings
    }
}
