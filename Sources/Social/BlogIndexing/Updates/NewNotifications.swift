import BlogModel
import TupleSpace

/// Collects the notifications that an event causes, for streams and phones.
///
/// It collects only between `begin` and `finish`, so the build of an index announces nothing. A notification that is
/// dropped here stays in its user's list.
final class NewNotifications: IndexTable {
    typealias Entry = (name: AccountName, notification: BlogNotification)

    @exclusivity(unchecked) private var entries: [Entry]?

    func begin() { entries = [] }

    func finish() -> [BlogChange] { (entries.take() ?? []).map { .notified($0.name, $0.notification) } }

    func add(_ notification: BlogNotification, for name: AccountName) { entries?.append((name, notification)) }

    func drop(where isKnown: (Entry) -> Bool) { entries?.removeAll(where: isKnown) }

    /// Gives a user's mention another id.
    func moveMention(of name: AccountName, in post: TupleID, to id: NotificationID) {
        let position = entries?.firstIndex {
            $0.name == name && $0.notification.post == post && $0.notification.kind == .mention
        }
        if let position { entries?[position].notification.id = id }
    }

    /// Collects nothing while the body runs.
    func ignoring(_ body: () -> Void) {
        let earlier = entries.take()
        body()
        entries = earlier
    }
}
