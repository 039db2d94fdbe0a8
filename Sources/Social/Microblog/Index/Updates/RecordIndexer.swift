import TupleSpace

extension BlogIndex.State {
    /// Passes a record that was written or removed to its table. The switch has no `default`, so a new kind must name one.
    mutating func change(_ record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        let person = number(of: record.by)
        people[person].records[record.kind, default: [:]][id] = isPresent ? record : nil
        switch record.kind {
        case .pin: changePersonal(of: record.by) { $0.change(pin: record, id, isPresent: isPresent) }
        case .mutedThread: changePersonal(of: record.by) { $0.change(mutedThread: record, id, isPresent: isPresent) }
        case .featuredTopic:
            changePersonal(of: record.by) { $0.change(featuredTopic: record, id, isPresent: isPresent) }
        case .endorsement: changePersonal(of: record.by) { $0.change(endorsement: record, id, isPresent: isPresent) }
        case .note: changePersonal(of: record.by) { $0.change(note: record, id, isPresent: isPresent) }
        case .list: changePersonal(of: record.by) { $0.change(list: record, id, isPresent: isPresent) }
        case .listMember: changePersonal(of: record.by) { $0.change(listMember: record, id, isPresent: isPresent) }
        case .collection: changePersonal(of: record.by) { $0.change(collection: record, id, isPresent: isPresent) }
        case .collected:
            changePersonal(of: record.by) { $0.change(collected: record, id, isPresent: isPresent) }
            guard let name = record[.user].name else { return }
            if isPresent {
                notify(name, .init(id: NotificationID(id), kind: .addedToCollection, from: record.by))
            } else {
                retract(name, id)
            }
        case .filter: changePersonal(of: record.by) { $0.change(filter: record, id, isPresent: isPresent) }
        case .preferences, .furtherPreferences:
            changePersonal(of: record.by) { $0.change(preferences: record, id, isPresent: isPresent) }
        case .followOptions:
            change(watching: record, id, isPresent: isPresent)
            changePersonal(of: record.by) { $0.change(followOptions: record, id, isPresent: isPresent) }
        case .marker: people[person].attention.change(marker: record, id, isPresent: isPresent)
        case .notificationPolicy: people[person].attention.change(policy: record, isPresent: isPresent)
        case .acceptedNotifications: people[person].attention.change(accepted: record, id, isPresent: isPresent)
        case .refusedNotifications: people[person].attention.change(refused: record, isPresent: isPresent)
        case .notificationNumbers: people[person].attention.number(record, isPresent: isPresent)
        case .severed, .undelivered, .overQuota, .notice:
            if let notice = AccountNotice(record) { change(notice, id, for: record.by, isPresent: isPresent) }
        case .conversation: knownConversations.forget([record.by])
        case .closedBoost: federation.change(closedBoost: record, isPresent: isPresent)
        case .approval: if let approval = Approval(record) { federation.change(approval, isPresent: isPresent) }
        case .vote: if let vote = Vote(record, id: id) { polls.change(vote, isPresent: isPresent) }
        case .scheduled: if let post = ScheduledPost(record, id: id) { schedule(post, isPresent: isPresent) }
        case .autoDeletion: change(autoDeletion: record, id, isPresent: isPresent)
        case .announcementRead, .announcementReaction: announcements.change(record, id, isPresent: isPresent)
        case .approvesFollowers: change(approvesFollowers: record, id, isPresent: isPresent)
        case .approvedFollower: change(approvedFollower: record, id, isPresent: isPresent)
        case .heldFollower: change(heldFollower: record, id, isPresent: isPresent)
        case .acceptingFollowers: requests.change(accepting: record, id, isPresent: isPresent)
        case .successor: change(successor: record, id, isPresent: isPresent)
        case .blockedHost:
            guard record.isWellFormed, let host = record[.host].text else { return }
            people[person].blockedHosts.change(host, id, isPresent: isPresent)
            knownConversations.forget([record.by])
        // These are read from `Person.records`.
        case .alias, .formerFollower, .push: break
        }
    }
}
