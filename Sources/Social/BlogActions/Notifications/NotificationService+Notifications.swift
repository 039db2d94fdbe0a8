import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import TupleSpace

extension NotificationService {
    package func notifications(
        of user: SignedInUser, only selection: NotificationSelection = .init(), _ page: StatusPage
    ) async throws -> [ShownNotification] { try await notifications(of: user.reader, only: selection, page) }

    private func notifications(
        of reader: Reader, only selection: NotificationSelection, _ page: StatusPage
    ) async throws -> [ShownNotification] {
        var (page, notices) = (page, [ShownNotification]())
        let limit = page.limit
        while true {
            let found = index.read { $0.notificationFeed.notifications(of: reader, only: selection, page) }
            let shown = try await self.notices(found, for: reader.name)
            notices = page.minID == nil ? notices + shown : shown + notices
            // Filters may have hidden some, so read on until the page is full.
            guard notices.count < limit, found.count == limit, let first = found.first, let last = found.last else {
                break
            }
            if page.minID == nil { page.maxID = last.id.tuple } else { page.minID = first.id.tuple }
        }
        return Array(page.minID == nil ? notices.prefix(limit) : notices.suffix(limit))
    }

    /// Whether the user's list has an older notification.
    package func hasNotifications(before id: NotificationID?, of user: SignedInUser, _ selection: NotificationSelection)
        async throws -> Bool
    {
        guard let id else { return false }
        let page = StatusPage(limit: 1, maxID: id.tuple)
        if filtersHideSome(of: user.name) { return try await !notifications(of: user, only: selection, page).isEmpty }
        return index.read { !$0.notificationFeed.notifications(of: user.reader, only: selection, page).isEmpty }
    }

    /// If not, the index alone knows which notifications the user sees.
    func filtersHideSome(of name: AccountName) -> Bool {
        timelines.filters(of: name).contains { $0.action == .hide && $0.places.contains(.notifications) }
    }

    func notices(_ found: [BlogNotification], for name: AccountName) async throws -> [ShownNotification] {
        let (posts, reports) = (try await posts(of: found, for: name), try await reports(of: found))
        return index.read { state in found.compactMap { Self.notice($0, posts, reports, state) } }
    }

    /// Returns nil if the post or report was just deleted, or a filter hides it.
    private static func notice(
        _ notification: BlogNotification, _ posts: [TupleID: Status], _ reports: [TupleID: Report],
        _ state: BlogIndex.State
    ) -> ShownNotification? {
        let (status, report) = (notification.post.flatMap { posts[$0] }, reports[notification.id.tuple])
        if notification.post != nil, status?.isHidden(in: .notifications) ?? true { return nil }
        if notification.kind == .report, report == nil { return nil }
        return ShownNotification(
            notification: notification, account: state.author(notification.from), status: status, report: report)
    }

    /// Reads each post once, however many notifications are about it.
    private func posts(of notifications: [BlogNotification], for name: AccountName) async throws -> [TupleID:
        Status]
    {
        let ids = Set(notifications.compactMap(\.post)).sorted(by: >)
        let posts = try await timelines.statuses(ids, for: .member(name))
        return Dictionary(posts.map { ($0.id, $0) }) { first, _ in first }
    }

    private func reports(of notifications: [BlogNotification]) async throws -> [TupleID: Report] {
        var reports: [TupleID: Report] = [:]
        for notification in notifications where notification.kind == .report {
            reports[notification.id.tuple] = try await moderation.report(notification.id.tuple)
        }
        return reports
    }

    /// The user's notification with this id; nil if there is none.
    package func notice(_ id: NotificationID, for reader: Reader) async throws -> ShownNotification? {
        guard index.read({ $0.account(reader.name) != nil }) else { return nil }
        return try await notifications(of: reader, only: .init(), StatusPage(only: id.tuple)).first
    }

    /// The same for an app, which may send a rounded id: browsers read the id in a push message as a number.
    package func notice(near id: NotificationID, for reader: Reader) async throws -> ShownNotification? {
        if let notice = try await notice(id, for: reader) { return notice }
        guard let near = index.read({ $0.person(reader.name)?.notification(near: id) }), near != id else { return nil }
        return try await notice(near, for: reader)
    }

    // MARK: - Groups

    /// The maximum number of people who are named with a group.
    private static let namedPerGroup = 8

    /// - Parameter kinds: the kinds that are grouped. Any other notification is alone in its group.
    /// - Returns: also the ids at which the pages before and after this one begin.
    package func notificationGroups(
        of user: SignedInUser, only selection: NotificationSelection,
        together kinds: Set<NotificationKind>, _ page: StatusPage
    ) async throws -> (groups: [ShownNotificationGroup], oldest: NotificationID?, newest: NotificationID?) {
        let groups = index.read { $0.notificationFeed.groups(of: user.reader, only: selection, together: kinds, page) }
            .groups
        let ids = groups.flatMap { $0.group.members.lazy.map(\.id) }
        let shown = try await notices(groups, for: user.name)
        // Clients take an empty page for the end. If only filters made it empty, go on with the next one.
        if shown.isEmpty, groups.count == page.limit, let oldest = ids.min(), let newest = ids.max() {
            var next = page
            if page.minID == nil { next.maxID = oldest.tuple } else { next.minID = newest.tuple }
            return try await notificationGroups(of: user, only: selection, together: kinds, next)
        }
        return (shown, ids.min(), ids.max())
    }

    /// A group with all its notifications; nil if there is none.
    package func notificationGroup(_ key: String, of user: SignedInUser) async throws -> ShownNotificationGroup? {
        let members = members(of: key, of: user)
        guard !members.isEmpty else { return nil }
        let group = NotificationGroup(key: key, members: members)
        return try await notices([(group, members.count)], for: user.name).first
    }

    /// The people in a group, the latest first, without duplicates.
    package func accounts(ofGroup key: String, of user: SignedInUser) -> [Account] {
        let members = members(of: key, of: user)
        return index.read { Self.accounts(who: members, in: $0) }
    }

    private func members(of key: String, of user: SignedInUser) -> [BlogNotification] {
        var selection = NotificationSelection()
        selection.includingFiltered = true
        return index.read { state in
            state.notificationFeed.notifications(of: user.reader, only: selection).filter {
                $0.groupKey() == key || "ungrouped-\($0.id)" == key
            }.reversed()
        }
    }

    private func notices(
        _ groups: [(group: NotificationGroup, count: Int)], for name: AccountName
    ) async throws -> [ShownNotificationGroup] {
        let latest = groups.map { $0.group.members[0] }
        let (posts, reports) = (try await posts(of: latest, for: name), try await reports(of: latest))
        return index.read { state in
            groups.compactMap { group, count in
                guard let notice = Self.notice(group.members[0], posts, reports, state) else { return nil }
                return ShownNotificationGroup(
                    group: group, count: count,
                    accounts: group.members.count == 1
                        ? [notice.account] : Self.accounts(who: group.members, upTo: Self.namedPerGroup, in: state),
                    status: notice.status, report: notice.report)
            }
        }
    }

    /// Dismisses all notifications of a group.
    package func dismissNotifications(ofGroup key: String, of user: SignedInUser) async throws {
        try await database.commit(
            as: user,
            groups: members(of: key, of: user).map { notification in
                let fact = Fact.dismissed(by: user.name, notification.id)
                return [.write(fact.fields, to: fact.space)]
            })
    }

    // MARK: - Unread notifications

    package var unread: UnreadNotifications { UnreadNotifications(notifications: self) }

    /// The newest notification, even if a filter hides it.
    package func newestNotification(of user: SignedInUser) -> NotificationID? {
        index.read { $0.notificationFeed.notifications(of: user.reader, only: .init(), StatusPage(limit: 1)).first?.id }
    }

    // MARK: - Clearing

    /// - Parameter last: the last notification to clear; nil for all.
    /// - Returns: the last notification that was cleared before. Pass it as `last` to undo this.
    @discardableResult
    package func clearNotifications(of user: SignedInUser, upTo last: NotificationID? = nil) async throws
        -> NotificationID
    {
        let (newest, former) = index.read { state in
            let person = state.person(user.name)
            return (person?.notifications.last?.id ?? .zero, person?.clearedUpTo ?? .zero)
        }
        let last = min(last ?? newest, newest)
        guard newest > .zero, last != former else { return former }
        let old = FactKind.cleared.template(by: user.name)
        let new = Fact.cleared(by: user.name, upTo: last)
        try await database.commit(
            BlogTransaction(as: user, [.takeIfAny(space: new.space, .init(old)), .write(new.fields, to: new.space)]))
        return former
    }

    /// - Parameter id: may be rounded: see `notice(near:for:)`.
    package func dismissNotification(_ id: NotificationID, of user: SignedInUser) async throws {
        let known = index.read { state in
            let person = state.person(user.name)
            return person?.notifications.contains { $0.id == id } ?? false ? id : person?.notification(near: id)
        }
        try await database.set(.dismissed(by: user.name, known ?? id), true, as: user)
    }

    /// The people who caused the notifications, in the same order, without duplicates.
    private static func accounts(
        who notifications: [BlogNotification], upTo limit: Int = .max, in state: BlogIndex.State
    ) -> [Account] {
        var names: Set<AccountName> = []
        return notifications.filter { names.count < limit && names.insert($0.from).inserted }.map {
            state.author($0.from)
        }
    }
}

extension NotificationService {
    /// The content of a notification that an `AccountNotice` caused; nil for other kinds.
    package func accountNotice(_ notification: BlogNotification) -> AccountNotice? {
        guard notification.kind.has(.isAccountNotice),
            case .record(let record)? = index.read({ $0.facts[notification.id.tuple] })
        else { return nil }
        return AccountNotice(record)
    }
}
