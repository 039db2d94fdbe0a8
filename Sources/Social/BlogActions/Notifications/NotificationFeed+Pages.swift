import BlogIndexing
import BlogModel
import TupleSpace

extension NotificationFeed {
    /// A page of notifications, newest first.
    package func notifications(
        of reader: Reader, only selection: NotificationSelection, _ page: StatusPage
    ) -> [BlogNotification] {
        let ((above, below), isDownwards) = (page.notificationBounds, page.minID == nil)
        var found: [BlogNotification] = []
        forEach(of: reader, only: selection, above: above, below: below, newestFirst: isDownwards) {
            if found.count < page.limit { found.append($0) }
            return found.count < page.limit
        }
        return isDownwards ? found : found.reversed()
    }

    /// A page of groups, each with the number of its notifications on all pages.
    func groups(
        of reader: Reader, only selection: NotificationSelection, together kinds: Set<NotificationKind>,
        _ page: StatusPage
    ) -> NotificationGrouper {
        let (above, below) = page.notificationBounds
        var grouper = NotificationGrouper(limit: page.limit, together: kinds)
        var (oldest, newest) = (NotificationID.max, NotificationID.zero)
        forEach(of: reader, only: selection, above: above, below: below, newestFirst: page.minID == nil) {
            guard grouper.add($0) else { return false }
            (oldest, newest) = (min(oldest, $0.id), max(newest, $0.id))
            return true
        }
        guard oldest <= newest else { return grouper }
        // A group spans at most a day. Ids have 16 bits below their milliseconds.
        let (day, shown) = (TimeSpan.days(1).milliseconds << 16, grouper)
        forEach(
            of: reader, only: selection, above: NotificationID(rawValue: oldest.rawValue - min(oldest.rawValue, day)),
            where: { ($0.id < oldest || $0.id > newest) && shown.hasGroup(for: $0) }
        ) {
            grouper.count($0)
            return true
        }
        return grouper
    }
}
