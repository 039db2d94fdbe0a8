import BlogModel
import Federation
import RecordCoding
import TupleSpace

/// Passes each event to the tables and indexers that it concerns.
extension BlogIndex.State {
    /// Applies events together with their `FanOut`.
    /// - Parameter changes: gets those that open pages and streams may show.
    func apply(_ events: ArraySlice<Event>, changes: inout [BlogChange]) {
        endedPolls.noteEnds()
        fanOut.gather()
        for event in events {
            newNotifications.begin()
            if let change = apply(event) { changes.append(change) }
            changes += newNotifications.finish()
        }
        newNotifications.begin()
        fanOut.finish()
        changes += newNotifications.finish()
    }

    /// - Returns: the change that open pages and streams may show, if there is one.
    func apply(_ event: Event) -> BlogChange? {
        let (id, fields) = (event.tuple.id, event.tuple.tuple.fields)
        let isPresent = event.kind.makesVisible
        switch event.space {
        case BlogSpaces.posts, BlogSpaces.limited:
            return postIndexer.change(Post(event.tuple, in: event.space), event, isPresent: isPresent)
        case BlogSpaces.relations, BlogSpaces.own: return change(fact: event, isPresent: isPresent)
        case BlogSpaces.reports: return change(report: event.tuple, isPresent: isPresent)
        case BlogSpaces.media:
            media.set(id, isPresent ? PictureRecord(fields) : nil)
            return PreviewCard(fields).flatMap { change($0, id, isPresent: isPresent) }
        case BlogSpaces.accounts: change(account: event.tuple, isPresent: isPresent)
        case BlogSpaces.sessions: accounts.change(session: event.tuple, isPresent: isPresent)
        case BlogSpaces.topics: postIndexer.changeRights(by: id, fields, isPresent: isPresent)
        case BlogSpaces.settings:
            if let announcement = Announcement(event.tuple) {
                announcements.change(announcement, isPresent: isPresent)
                groupNotifier.change(announcement, isPresent: isPresent)
                return .announcement(announcement.id)
            }
            change(setting: fields, id, isPresent: isPresent)
        case FederationSpaces.people, FederationSpaces.rules:
            change(remote: event, isPresent: isPresent)
            followIndexer.recountHiddenFollows()
        default: break
        }
        return nil
    }

    func change(account stored: StoredTuple, isPresent: Bool) {
        let suspended = accounts.suspendedCount
        guard let account = accounts.change(account: stored, isPresent: isPresent) else { return }
        if accounts.suspendedCount != suspended { knownConversations.forgetAll() }
        if account.standing == .deleted, let person = people.number(of: account.name) {
            people.changeNotifications(of: person) { $0.removeAll { _ in true } }
        }
        // Moderators also see the posts of users who block them.
        knownConversations.forget([account.name])
        knownMemberships.forget(account.name)
        notifier.notifyOfOpenReports(account)
    }

    private func change(fact event: Event, isPresent: Bool) -> BlogChange? {
        let id = event.tuple.id
        var gone: BlogChange?
        let old = facts[id]
        requests.forget(oldTuple: id)
        if let old {
            switch old {
            case .boost(let name, let post, _):
                gone = .removed(event.tuple.id, by: name, readers: audiences.readers(ofBoostOf: post, by: name))
            // Apps must reload their filters after a deletion, too.
            case .record(let record) where record.kind == .filter: gone = .fact(old, id: event.tuple.id)
            case .record(let record) where record.kind == .announcementReaction: gone = .fact(old, id: event.tuple.id)
            // Apps show the quoted post again.
            case .withdrawnQuote: gone = .fact(old, id: event.tuple.id)
            case .favourite, .follow, .reply, .details, .edit, .quote, .quotePolicy, .bookmark, .mute, .block,
                .followedTopic, .cleared, .dismissed, .record:
                break
            }
            factIndexer.change(old, id, isPresent: false)
        }
        guard isPresent, let fact = factIndexer.usableFact(in: event.tuple, of: event.space),
            !requests.mustRenew(fact, insteadOf: old, event)
        else { return gone }
        factIndexer.change(fact, id, isPresent: true)
        return .fact(fact, id: event.tuple.id)
    }

    private func change(report stored: StoredTuple, isPresent: Bool) -> BlogChange? {
        if let copy = ReportedPost(stored) {
            media.set(copy, isPresent: isPresent)
            return nil
        }
        let (id, fields) = (stored.id, stored.tuple.fields)
        if Decision.layout.matches(fields) || Applicant.layout.matches(fields) {
            change(moderation: stored, isPresent: isPresent)
        }
        let former = moderation.remove(report: id)
        if isPresent, let report = Report.layout.row(fields), let name = report[.user].name,
            let reporter = report[.reporter].name
        {
            moderation.add(.init(id: id, about: name, reporter: reporter))
            // The reporter's account was deleted, so nothing may name them any more. The report does not count as new.
            if former != nil { notifier.retractFromModerators(ofReport: id) }
            notifier.notifyModerators(ofReport: id, by: reporter)
            if former != nil { newNotifications.drop { $0.notification.id.tuple == id } }
        }
        return .reported
    }

    private func change(setting fields: [Value], _ id: TupleID, isPresent: Bool) {
        if federation.change(setting: fields, id, isPresent: isPresent) {
            followIndexer.noteFederation()
        } else if let access = SiteAccess(fields) {
            members.set(access, id, isPresent: isPresent)
        } else if let choice = PreviewChoice(fields) {
            previews.set(choice, id, isPresent: isPresent)
        } else if let result = PollResult(fields) {
            polls.set(result, id, isPresent: isPresent)
        } else if let refusal = CollectionRefusal(fields) {
            personal.changeCollectionMarks { $0.refusals.set(refusal, id, isPresent: isPresent) }
        } else if let update = CollectionUpdate(fields) {
            RecordIndexer(state: self).change(update, id, isPresent: isPresent)
        } else if RebuildRequest.layout.matches(fields) {
            rebuildRequests.change(id, isPresent: isPresent)
        } else if !groupNotifier.change(setting: fields, id, isPresent: isPresent) {
            settings.change(fields, id, isPresent: isPresent)
        }
    }

    /// Applies a tuple about remote users or instances.
    private func change(remote event: Event, isPresent: Bool) {
        let (id, fields) = (event.tuple.id, event.tuple.tuple.fields)
        let hidden = federation.suspensions.hiddenCount
        federation.change(event.space, event.tuple, isPresent: isPresent, settings.secret)
        if federation.suspensions.hiddenCount != hidden { knownConversations.forgetAll() }
        if event.space == FederationSpaces.people {
            followIndexer.decide(byRemoteTuple: fields, id, isPresent: isPresent)
        }
    }

    func change(_ card: PreviewCard, _ id: TupleID, isPresent: Bool) -> BlogChange? {
        let posts = previews.set(card, id, isPresent: isPresent)
        let known = posts.compactMap { post in author(ofPost: post).map { (post: post, author: $0) } }
        return known.isEmpty || !previewCards.makesPreviews ? nil : .previewed(known)
    }

    /// Fills the parts in memory that follow from the stored containers. It runs before any tuple is applied.
    func reopen() {
        people.reopen()
        media.reopen()
        previews.reopen()
        polls.reopen()
    }

    /// Applies a decision or an applicant, and ignores other tuples.
    func change(moderation stored: StoredTuple, isPresent: Bool) {
        let id = stored.id
        if let applicant = Applicant(stored) { moderation.change(applicant, id, isPresent: isPresent) }
        guard let decision = Decision(stored) else { return }
        let (name, isNew) = (decision.name, moderation.decision(id) == nil)
        moderation.change(decision, id, isPresent: isPresent)
        if !isPresent {
            notifier.retract(name, id)
        } else if isNew {
            notifier.notify(name, .init(id: NotificationID(id), kind: .moderationWarning, from: name))
        }
        guard decision.kind == .limit else { return }
        knownConversations.forgetAll()
        // The inbox holds the follows of remote accounts, because their instances wait for an answer.
        if !name.isRemote { followIndexer.holdFollows(by: name, above: moderation.limitedSince(name)) }
    }
}
