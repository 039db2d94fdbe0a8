import ClusterStatus
import HTTPServer
import Localization
import WebPages

/// The line to paste on a new machine, with the steps before and after it.
struct MachineLineView: FramedView {
    var frame: Frame
    var heading: String
    var notice: String?
    /// The files to copy first.
    var files: String?
    var line: String
    var needsObjectStore: Bool
    /// The changes of DNS records, a line for each.
    var records: String?
    var recordsAdvice: String

    init(
        _ invitation: MachineInvitation, for name: String, records: [String], isReplacing: Bool, _ frame: Frame,
        _ say: Language
    ) {
        self.frame = frame
        heading = say("Set up server \(name)")
        notice = isReplacing ? say("The old \(name) has been removed.") : nil
        files = invitation.files.isEmpty ? nil : invitation.files.joined(separator: "\n")
        (line, needsObjectStore) = (invitation.line, invitation.needsObjectStore)
        self.records = records.isEmpty ? nil : records.joined(separator: "\n")
        recordsAdvice = say(
            "At your DNS provider, add the records with +, and remove any with -. \(NameRecords.newAddress) is the new machine’s address."
        )
    }
}
