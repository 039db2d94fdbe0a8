import Federation
import HTTPServer
import Microblog
import TupleJSON
import TupleSpace

extension Entities {
    func notification(
        _ notice: ShownNotification, _ numbers: NotificationNumbers, _ types: AppTypes.Selection = .init(),
        _ fallback: NotificationFallback? = nil
    ) -> JSON {
        var notification: JSON = [
            "id": .string(String(numbers.number(of: notice.notification.id))),
            "type": .string(types.type(of: notice.notification.kind)),
            "created_at": .string(time(notice.notification.id.tuple)),
            "group_key": .string(numbers.name(ofGroup: notice.notification.groupKey())),
            "account": account(notice.account),
        ]
        let accountNotice = sources.notifications.accountNotice(notice.notification)
        let decision = sources.decisions.decision(of: notice.notification)
        notification = notification.adding(event(accountNotice, notice.notification.id)).adding(warning(decision))
            .adding(collection(of: notice.notification))
        if types.showsAsMention(notice.notification.kind) {
            return notification.adding([
                "reason": .string(notice.notification.kind.rawValue),
                "status": status(ofNotice: notice.notification, by: notice.account),
            ])
        }
        if let text = fallback?.text(
            of: notice.notification.kind, by: notice.account, accountNotice?.phrase ?? decision?.phrase,
            sources.notifications.groups.notice(of: notice.notification, for: reader?.name),
            page: origin + "/notifications")
        {
            notification = notification.adding(["fallback": text])
        }
        if notice.notification.kind.has(.isAboutEvent) {
            notification = notification.adding(["reason": .string(notice.notification.kind.rawValue)])
        } else if notice.notification.kind == .update, notice.status?.original.post.details.event != nil {
            notification = notification.adding(["reason": .string(NotificationKind.eventChange.rawValue)])
        }
        if let report = notice.report { return notification.adding(["report": self.report(report)]) }
        return notice.status.map { notification.adding(["status": status($0)]) } ?? notification
    }

    /// The member `collection`; no member for other kinds of notifications.
    private func collection(of notification: BlogNotification) -> JSON {
        sources.relationships.collection(of: notification, for: reader).map { ["collection": collection($0)] } ?? [:]
    }

    /// The member that describes lost follows, as in Mastodon 4.3; no member for other notifications.
    private func event(_ notice: AccountNotice?, _ id: NotificationID) -> JSON {
        guard case .severed(let target, _, let followers, let followed)? = notice else { return [:] }
        let event: JSON = [
            "id": .string(id.description), "type": target.contains("@") ? "account_suspension" : "domain_block",
            "purged": false,
            "target_name": .string(target), "followers_count": .count(followers), "following_count": .count(followed),
            "created_at": .string(time(id.tuple)),
        ]
        return ["event": event]
    }

    func report(_ report: Report) -> JSON {
        [
            "id": .string(report.id.description), "action_taken": false, "action_taken_at": nil,
            "category": .string(report.category), "comment": .string(report.comment), "forwarded": false,
            "created_at": .string(time(report.id)),
            "status_ids": .array(report.posts.map { .string($0.description) }),
            "rule_ids": .array(report.rules.map { .string(String($0.number)) }),
            "target_account": sources.accounts.account(named: report.name).map { account($0) } ?? .null,
        ]
    }

    /// Groups of notifications, with the accounts and posts that they name. Each of these appears once.
    /// - Parameter isPartial: whether only the latest account of each group is complete.
    func notificationGroups(
        _ groups: [ShownNotificationGroup], _ numbers: NotificationNumbers, _ types: AppTypes.Selection,
        _ fallback: NotificationFallback?,
        isPartial: Bool = false
    ) -> JSON {
        var (accounts, partial, statuses): ([JSON], [JSON], [JSON]) = ([], [], [])
        var seen: Set<TupleID> = []
        // An account is large, so only its id is read until it proves to be new.
        let people = groups.map { $0.accounts }
        for group in people where !group.isEmpty && seen.insert(group[0].id).inserted {
            accounts.append(account(group[0]))
        }
        for group in people {
            for index in group.indices where seen.insert(group[index].id).inserted {
                if isPartial {
                    partial.append(partialAccount(group[index]))
                } else {
                    accounts.append(account(group[index]))
                }
            }
        }
        for status in groups.compactMap(\.status) where seen.insert(status.id).inserted {
            statuses.append(self.status(status))
        }
        for group in groups {
            guard let notice = group.group.members.first, types.showsAsMention(notice.kind),
                let sender = group.accounts.first
            else { continue }
            statuses.append(status(ofNotice: notice, by: sender))
        }
        let results: JSON = [
            "accounts": .array(accounts), "statuses": .array(statuses),
            "notification_groups": .array(groups.map { notificationGroup($0, numbers, types, fallback) }),
        ]
        return isPartial ? results.adding(["partial_accounts": .array(partial)]) : results
    }

    private func notificationGroup(
        _ notice: ShownNotificationGroup, _ numbers: NotificationNumbers, _ types: AppTypes.Selection,
        _ fallback: NotificationFallback?
    ) -> JSON {
        let members = notice.group.members
        let last = members.first?.id ?? .zero
        let (newest, oldest) = (numbers.number(of: last), numbers.number(of: members.last?.id ?? .zero))
        var group: JSON = [
            "group_key": .string(numbers.name(ofGroup: notice.group.key)), "notifications_count": .count(notice.count),
            "type": .text(members.first.map { types.type(of: $0.kind) }),
            // This must be a number, because several clients do not read a string here.
            "most_recent_notification_id": .int(Int64(clamping: newest)),
            "page_min_id": .string(String(oldest)), "page_max_id": .string(String(newest)),
            "latest_page_notification_at": .string(time(last.tuple)),
            "sample_account_ids": .array(notice.accounts.map { .string($0.id.description) }),
        ]
        if let latest = members.first, types.showsAsMention(latest.kind) {
            return group.adding(["status_id": .string(latest.id.description)])
        }
        let accountNotice = members.first.flatMap(sources.notifications.accountNotice)
        let decision = members.first.flatMap(sources.decisions.decision)
        group = group.adding(event(accountNotice, last)).adding(warning(decision))
            .adding(members.first.map(collection(of:)) ?? [:])
        if let latest = members.first,
            let text = fallback?.text(
                of: latest.kind, by: notice.accounts.first, accountNotice?.phrase ?? decision?.phrase,
                sources.notifications.groups.notice(of: latest, for: reader?.name),
                page: origin + "/notifications")
        {
            group = group.adding(["fallback": text])
        }
        if let report = notice.report { return group.adding(["report": self.report(report)]) }
        return notice.status.map { group.adding(["status_id": .string($0.id.description)]) } ?? group
    }

    private func partialAccount(_ account: Account) -> JSON {
        let avatar = JSON.string(avatar(of: account))
        let isLocked =
            account.remote?.approvesFollowers
            ?? sources.accounts.preferences(of: account.name).approvesFollowers
        return [
            "id": .string(account.id.description), "acct": .name(account.handle), "locked": .bool(isLocked),
            "bot": .bool(account.shownProfile.isBot), "url": .string(url(account)), "avatar": avatar,
            "avatar_static": avatar,
        ]
    }

    func notificationRequest(_ request: NotificationRequest) -> JSON {
        let (newest, oldest) = (request.notifications.first?.id ?? .zero, request.notifications.last?.id ?? .zero)
        return [
            "id": .string(request.account.id.description), "created_at": .string(time(oldest.tuple)),
            "updated_at": .string(time(newest.tuple)),
            "notifications_count": .string(String(request.notifications.count)), "account": account(request.account),
            "last_status": request.lastStatus.map(status) ?? .null,
        ]
    }
}
