import Federation
import RecordCoding
import TupleSpace

/// Passes each event to the tables that it concerns.
extension BlogIndex.State {
    /// Applies events together with their `FanOut`.
    /// - Parameter changes: gets those that open pages and streams may show.
    mutating func apply(_ events: ArraySlice<Event>, changes: inout [BlogChange]) {
        gatherFanOut()
        for event in events {
            notified = []
            if let change = apply(event) { changes.append(change) }
            for (name, notification) in notified ?? [] { changes.append(.notified(name, notification)) }
        }
        notified = []
        finishFanOut()
        for (name, notification) in notified.take() ?? [] { changes.append(.notified(name, notification)) }
    }

    /// - Returns: the change that open pages and streams may show, if there is one.
    mutating func apply(_ event: Event) -> BlogChange? {
        let (id, fields) = (event.tuple.id, event.tuple.tuple.fields)
        let isPresent = event.kind.makesVisible
        switch event.space {
        case BlogSpaces.posts, BlogSpaces.limited:
            return change(Post(event.tuple, in: event.space), event, isPresent: isPresent)
        case BlogSpaces.relations, BlogSpaces.own: return change(fact: event, isPresent: isPresent)
        case BlogSpaces.reports: return change(report: event.tuple, isPresent: isPresent)
        case BlogSpaces.media:
            media.set(id, isPresent ? PictureRecord(fields) : nil)
            return PreviewCard(fields).flatMap { change($0, id, isPresent: isPresent) }
        case BlogSpaces.accounts: change(account: event.tuple, isPresent: isPresent)
        case BlogSpaces.sessions: accounts.change(session: event.tuple, isPresent: isPresent)
        case BlogSpaces.topics: changeRights(by: id, fields.compactMap(\.text), isPresent: isPresent)
        case BlogSpaces.settings:
            if let announcement = Announcement(event.tuple) {
                announcements.change(announcement, isPresent: isPresent)
                return .announcement(announcement.id)
            }
            change(setting: fields, id, isPresent: isPresent)
        case FederationSpaces.people, FederationSpaces.rules:
            change(remote: event, isPresent: isPresent)
            recountHiddenFollows()
        default: break
        }
        return nil
    }

    mutating func change(account stored: StoredTuple, isPresent: Bool) {
        let suspended = accounts.suspended.count
        guard let account = accounts.change(account: stored, isPresent: isPresent) else { return }
        if accounts.suspended.count != suspended { knownConversations.forgetAll() }
        if account.standing == .deleted, let person = numbers[account.name] {
            people[person].notifications.removeAll { _ in true }
        }
        // Moderators also see the posts of users who block them.
        knownConversations.forget([account.name])
        notifyOfOpenReports(account)
    }

    private mutating func change(fact event: Event, isPresent: Bool) -> BlogChange? {
        let id = event.tuple.id
        var gone: BlogChange?
        let old = facts[id]
        requests.forget(oldTuple: id)
        if let old {
            switch old {
            case .boost(let name, let post, _):
                let readers =
                    isClosedBoost(of: post, by: name)
                    ? PostReaders.only(Set((followers[name] ?? [:]).keys)) : readers(of: post)
                gone = .removed(event.tuple.id, by: name, readers: readers)
            // Apps must reload their filters after a deletion, too.
            case .record(let record) where record.kind == .filter: gone = .fact(old, id: event.tuple.id)
            case .record(let record) where record.kind == .announcementReaction: gone = .fact(old, id: event.tuple.id)
            // Apps show the quoted post again.
            case .withdrawnQuote: gone = .fact(old, id: event.tuple.id)
            default: break
            }
            change(old, id, isPresent: false)
        }
        guard isPresent, let fact = usableFact(in: event.tuple, of: event.space),
            !requests.mustRenew(fact, insteadOf: old, event)
        else { return gone }
        change(fact, id, isPresent: true)
        return .fact(fact, id: event.tuple.id)
    }

    private mutating func change(report stored: StoredTuple, isPresent: Bool) -> BlogChange? {
        if let copy = ReportedPost(stored) {
            media.set(copy, isPresent: isPresent)
            return nil
        }
        let (id, fields) = (stored.id, stored.tuple.fields)
        if Decision.layout.matches(fields) || Applicant.layout.matches(fields) {
            change(moderation: stored, isPresent: isPresent)
        }
        let former = openReports.removeValue(forKey: id)
        if isPresent, let report = Report.layout.row(fields), let name = report[.user].name,
            let reporter = report[.reporter].name
        {
            openReports[id] = (name, reporter)
            // The reporter's account was deleted, so nothing may name them any more. The report does not count as new.
            if former != nil { retractFromModerators(ofReport: id) }
            notifyModerators(ofReport: id, by: reporter)
            if former != nil { notified?.removeAll { $0.notification.id.tuple == id } }
        }
        return .reported
    }

    private mutating func change(setting fields: [Value], _ id: TupleID, isPresent: Bool) {
        if federation.change(setting: fields, id, isPresent: isPresent) {
            noteFederation()
        } else if let access = SiteAccess(fields) {
            members.set(access, id, isPresent: isPresent)
        } else if let choice = PreviewChoice(fields) {
            previews.set(choice, id, isPresent: isPresent)
        } else if RebuildRequest.layout.matches(fields) {
            rebuildRequests.change(id, isPresent: isPresent)
        } else {
            settings.change(fields, id, isPresent: isPresent)
        }
    }

    /// Applies a tuple about remote users or instances.
    private mutating func change(remote event: Event, isPresent: Bool) {
        let (id, fields) = (event.tuple.id, event.tuple.tuple.fields)
        let hidden = federation.suspensions.hidden.count
        federation.change(event.space, event.tuple, isPresent: isPresent, settings.secret)
        if federation.suspensions.hidden.count != hidden { knownConversations.forgetAll() }
        if event.space == FederationSpaces.people { decide(byRemoteTuple: fields, id, isPresent: isPresent) }
    }
}
