import BlogModel
import TupleSpace

/// Applies the records that users own.
struct RecordIndexer {
    let state: BlogIndex.State

    /// Passes a record that was written or removed to its table. The switch has no `default`, so a new kind must name one.
    func change(_ record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        let person = state.people.register(record.by)
        state.people.change(record, id, by: person, isPresent: isPresent)
        switch record.kind {
        case .pin: state.personal.change(of: record.by) { $0.change(pin: record, id, isPresent: isPresent) }
        case .mutedThread:
            state.personal.change(of: record.by) { $0.change(mutedThread: record, id, isPresent: isPresent) }
        case .featuredTopic:
            state.personal.change(of: record.by) { $0.change(featuredTopic: record, id, isPresent: isPresent) }
        case .endorsement:
            state.personal.change(of: record.by) { $0.change(endorsement: record, id, isPresent: isPresent) }
        case .note: state.personal.change(of: record.by) { $0.change(note: record, id, isPresent: isPresent) }
        case .list: state.personal.change(of: record.by) { $0.change(list: record, id, isPresent: isPresent) }
        case .listMember:
            state.personal.change(of: record.by) { $0.change(listMember: record, id, isPresent: isPresent) }
        case .collection:
            state.personal.change(of: record.by) { $0.change(collection: record, id, isPresent: isPresent) }
        case .collected:
            state.personal.change(of: record.by) { $0.change(collected: record, id, isPresent: isPresent) }
            guard let name = record[.user].name, let collection = record[.collection].tupleID else { return }
            state.notifier.set(.addedToCollection, id, for: name, from: record.by, isPresent: isPresent)
            // A new index loads the updates before the entries.
            if let update = state.personal.collectionMarks.updates[.init(of: collection, owner: record.by)], update > id
            {
                state.notifier.set(.collectionUpdate, update, for: name, from: record.by, isPresent: isPresent)
            }
        case .filter: state.personal.change(of: record.by) { $0.change(filter: record, id, isPresent: isPresent) }
        case .preferences, .furtherPreferences:
            state.personal.change(of: record.by) { $0.change(preferences: record, id, isPresent: isPresent) }
        case .followOptions:
            change(watching: record, id, isPresent: isPresent)
            state.personal.change(of: record.by) { $0.change(followOptions: record, id, isPresent: isPresent) }
            if let other = record[.user].name { MuteIndexer(state: state).update(.init(user: record.by, other: other)) }
        case .marker:
            if SeenMarker(record)?.group != nil { state.knownMemberships.forget(record.by) }
            state.people.changeAttention(of: person) { $0.change(marker: record, id, isPresent: isPresent) }
        case .notificationPolicy:
            state.people.changeAttention(of: person) { $0.change(policy: record, isPresent: isPresent) }
        case .acceptedNotifications:
            state.people.changeAttention(of: person) { $0.change(accepted: record, id, isPresent: isPresent) }
        case .refusedNotifications:
            state.people.changeAttention(of: person) { $0.change(refused: record, isPresent: isPresent) }
        case .notificationNumbers:
            state.people.changeAttention(of: person) { $0.change(numbers: record, isPresent: isPresent) }
        case .severed, .undelivered, .overQuota, .notice:
            if let notice = AccountNotice(record) { change(notice, id, for: record.by, isPresent: isPresent) }
        case .conversation: state.knownConversations.forget([record.by])
        case .closedBoost: state.federation.change(closedBoost: record, isPresent: isPresent)
        case .approval: if let approval = Approval(record) { state.federation.change(approval, isPresent: isPresent) }
        case .vote: if let vote = Vote(record, id: id) { change(vote, isPresent: isPresent) }
        case .scheduled: if let post = ScheduledPost(record, id: id) { schedule(post, isPresent: isPresent) }
        case .autoDeletion: state.autoDeletions.change(record, id, isPresent: isPresent)
        case .announcementRead, .announcementReaction: state.announcements.change(record, id, isPresent: isPresent)
        case .approvesFollowers: state.followIndexer.change(approvesFollowers: record, id, isPresent: isPresent)
        case .approvedFollower: state.followIndexer.change(approvedFollower: record, id, isPresent: isPresent)
        case .heldFollower: state.followIndexer.change(heldFollower: record, id, isPresent: isPresent)
        case .acceptingFollowers: state.requests.change(accepting: record, id, isPresent: isPresent)
        case .successor: state.followIndexer.change(successor: record, id, isPresent: isPresent)
        case .blockedHost:
            guard record.isWellFormed, let host = record[.host].text else { return }
            state.people.change(blockedHost: host, id, by: person, isPresent: isPresent)
            state.knownConversations.forget([record.by])
        // These are read from `Person.records`.
        case .alias, .formerFollower, .push: break
        }
    }

    func change(_ update: CollectionUpdate, _ id: TupleID, isPresent: Bool) {
        state.personal.changeCollectionMarks { $0.updates.set(update, id, isPresent: isPresent) }
        for (name, entry) in state.personal.members(ofCollection: update.collection, of: update.owner) where entry < id
        {
            state.notifier.set(.collectionUpdate, id, for: name, from: update.owner, isPresent: isPresent)
        }
    }

    /// Applies the part of `FollowOptions` that asks for a notification of each post.
    private func change(watching record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard let other = record[.user].name else { return }
        let since = isPresent ? FollowOptions.notifiesSince(record, id) : nil
        state.followers.set(watcher: record.by, of: other, since: since)
        if since != nil, !state.isReopening { state.fanOut.schedule(.watched(other, by: record.by)) }
    }

    private func change(_ notice: AccountNotice, _ id: TupleID, for name: AccountName, isPresent: Bool) {
        guard isPresent else { return state.notifier.retract(name, id) }
        switch notice {
        case .event(.eventDeleted, _, _), .event(.eventRestored, _, _), .event(.seriesEnded, _, _):
            state.notifier.notify(name, .init(id: NotificationID(id), kind: .eventGone, from: name))
        case .event: state.notifier.notify(name, .init(id: NotificationID(id), kind: .accountNotice, from: name))
        case .severed: state.notifier.notify(name, .init(id: NotificationID(id), kind: .severed, from: name))
        case .undelivered(_, let post):
            state.notifier.notify(name, .init(id: NotificationID(id), kind: .undelivered, from: name, post: post))
        // Apps and pages show only the notice's sentence, so it needs no kind of its own.
        case .overQuota: state.notifier.notify(name, .init(id: NotificationID(id), kind: .undelivered, from: name))
        }
    }

    private func change(_ vote: Vote, isPresent: Bool) {
        state.polls.change(vote, isPresent: isPresent)
        if isPresent { state.eventNotifier.catchUp(with: vote) }
    }

    private func schedule(_ later: ScheduledPost, isPresent: Bool) {
        let id = later.id
        guard isPresent else { return state.scheduledPosts.remove(id, at: later.time) }
        guard !later.isHeld else { return }
        // Any program may write any number of such records.
        let count = state.people.records(.scheduled, of: later.by).count
        if count <= BlogLimits.scheduledPosts { state.scheduledPosts.add(id, at: later.time) }
    }
}
