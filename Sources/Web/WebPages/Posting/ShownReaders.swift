import Microblog
import WebBasics

/// The post form's hidden field `readers`, which repeats the lines of readers that its author saw. It grants nothing, and
/// can only get a post refused.
///
/// Spaces separate the lines. Each has its option, its limits and its people, with commas. An option has several lines
/// if the posts of a thread differ.
struct ShownReaders: Sendable {
    /// Stands for "people whom you mention".
    private static let anybody: Substring = "@"

    /// A message that names a group stays on the site, but the same people read it.
    private static let limitsOfMessages: [Substring?] = ["direct", "members-direct"]

    private(set) var text = ""

    init(_ text: String = "") { self.text = text }

    mutating func add(_ readers: NamedAudience, for option: String, isMessage: Bool) {
        let isOpen = readers.audience.visibility.isClosed && readers.handles.isEmpty && !isMessage
        let people = isOpen ? [Self.anybody] : readers.handles.map(Self.word)
        text +=
            (text.isEmpty ? "" : " ") + ([option[...], Self.limits(readers.audience)] + people).joined(separator: ",")
    }

    /// Whether the form showed these limits, and each of these people.
    /// - Parameter recipients: the people in the field "Send to", which names readers, too.
    func include(_ readers: NamedAudience, for option: String, isFirst: Bool, recipients: [AccountName] = []) -> Bool {
        let lines = text.split(separator: " ").map { $0.split(separator: ",") }.filter { $0.first == option[...] }
        let people = Set(readers.handles.map(Self.word)).subtracting(recipients.map(Self.word))
        return lines.prefix(isFirst ? 1 : EnteredPost.threadLength).contains { line in
            let (shown, limits) = (line.dropFirst().first, Self.limits(readers.audience))
            guard line.last != Self.anybody else { return shown == limits }
            let isMessage = [shown, limits].allSatisfy(Self.limitsOfMessages.contains)
            return (shown == limits || isMessage) && people.isSubset(of: line.dropFirst(2))
        }
    }

    private static func limits(_ audience: Audience) -> Substring {
        let topic = audience.privateTopic.map { ":" + PercentCoding.encode($0.text) } ?? ""
        let isOnlyUnlisted = audience.visibility == .unlisted && audience.privateTopic?.isGroup != true
        let visibility = isOnlyUnlisted ? .public : audience.visibility
        return ((audience.isMembersOnly ? "members-" : "") + visibility.rawValue + topic)[...]
    }

    private static func word(_ handle: AccountName) -> Substring { PercentCoding.encode(handle.key)[...] }
}
