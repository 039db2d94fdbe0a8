import TupleSpace

extension PersonalRecord.Kind: OwnedKind {
    package var space: String { layout.space }

    package var layout: OwnedLayout {
        let (shared, own) = (BlogSpaces.relations, BlogSpaces.own)
        return switch self {
        case .pin: OwnedLayout(shared, [.post], .withOwner, .fromBackup)
        case .vote: OwnedLayout(shared, [.post, .choices, .question], .custom(.votes), .fromBackup)
        case .featuredTopic: OwnedLayout(shared, [.hashtag], .withOwner, .fromBackup)
        case .endorsement: OwnedLayout(shared, [.user], .withOwner(or: .user), .ifInLatestState)
        case .collection: OwnedLayout(shared, [.name, .map], .withOwner, .updatedFromLatestState)
        case .collected: OwnedLayout(shared, [.collection, .user], .withOwner(or: .user), .ifInLatestState)
        case .alias: OwnedLayout(shared, [.handle, .actor], .withOwner, .ifInLatestState)
        case .successor: OwnedLayout(shared, [.handle, .actor], .withOwner, .ifInLatestState)
        case .closedBoost: OwnedLayout(shared, [.post, .isSet], .withOwner, .fromBackup)
        case .approval:
            OwnedLayout(
                shared, [.post, .target, .proof], .withOwner,
                .refusalsFromLatestState(endingWith: .string(""), keyFields: 4))
        case .mutedThread: OwnedLayout(own, [.post], .withOwner, .addedFromLatestState)
        case .note: OwnedLayout(own, [.user, .text], .withOwner(or: .user), .fromBackup)
        case .list: OwnedLayout(own, [.title, .map], .withOwner, .fromBackup)
        case .filter: OwnedLayout(own, [.title, .map], .withOwner, .updatedFromLatestState)
        case .listMember: OwnedLayout(own, [.list, .user], .withOwner(or: .user), .fromBackup)
        case .marker: OwnedLayout(own, [.timeline, .lastRead, .version], .withOwner, .fromBackup)
        case .notificationPolicy, .preferences, .furtherPreferences:
            OwnedLayout(own, [.map], .withOwner, .replacedFromLatestState)
        case .autoDeletion: OwnedLayout(own, [.map], .withOwner, .fromBackup)
        case .acceptedNotifications, .approvedFollower:
            OwnedLayout(own, [.user], .withOwner(or: .user), .ifInLatestState)
        case .heldFollower: OwnedLayout(own, [.user], .withOwner(or: .user), .addedFromLatestState)
        case .formerFollower: OwnedLayout(own, [.user], .withOwner(or: .user), .fromBackup)
        case .refusedNotifications: OwnedLayout(own, [.user, .notification], .withOwner(or: .user), .fromBackup)
        case .notificationNumbers: OwnedLayout(own, [.batch, .list], .withOwner, .fromBackup)
        case .approvesFollowers: OwnedLayout(own, [.isSet], .withOwner, .addedFromLatestState)
        case .severed: OwnedLayout(own, [.target, .rule, .counts], .withOwner, .fromBackup)
        case .undelivered: OwnedLayout(own, [.target, .post], .withOwner, .fromBackup)
        case .overQuota: OwnedLayout(own, [.quota, .month], .withOwner, .fromBackup)
        case .notice: OwnedLayout(own, [.event, .key, .detail], .withOwner, .fromBackup)
        case .acceptingFollowers: OwnedLayout(own, [.after], .withOwner, .ifInLatestState)
        case .blockedHost: OwnedLayout(own, [.host], .withOwner, .fromLatestState)
        case .followOptions: OwnedLayout(own, [.user, .map], .withOwner(or: .user), .replacedFromLatestState)
        case .push: OwnedLayout(own, [.session, .map], .withOwner, .ifInLatestState)
        case .scheduled: OwnedLayout(own, [.time, .map], .withOwner, .updatedFromLatestState)
        case .announcementRead: OwnedLayout(own, [.announcement], .withOwner, .fromBackup)
        case .announcementReaction: OwnedLayout(own, [.announcement, .emoji], .withOwner, .fromBackup)
        case .conversation:
            OwnedLayout(
                own, [.number, .lastRead, .lastRemoved], .withOwner,
                .refusalsFromLatestState(endingWith: .id(.max), keyFields: 3))
        }
    }

    /// The numbers are above those of `BlogLimits`, because they include records that no longer count there, such as the pin of a deleted post.
    package var limits: RecordLimits {
        switch self {
        case .closedBoost: .servers(.tiny, .onePer("boost"))
        case .severed, .undelivered, .overQuota, .notice: .servers(.small, .passing)
        case .vote: .owner(.tiny, .perPost(20))
        case .pin, .featuredTopic, .endorsement, .collected, .marker, .approvesFollowers, .acceptingFollowers:
            .owner(.tiny, .perOwner(1_000))
        case .mutedThread, .listMember, .blockedHost, .announcementRead, .announcementReaction:
            .owner(.tiny, .perOwner(20_000))
        case .acceptedNotifications, .refusedNotifications, .formerFollower, .conversation:
            .owner(.tiny, .perOwner(100_000))
        case .approvedFollower, .heldFollower: .owner(.tiny, .perOwner(1_000_000))
        case .collection, .list, .alias, .successor, .push, .autoDeletion: .owner(.small, .perOwner(200))
        case .followOptions: .owner(.small, .perOwner(20_000))
        case .approval: .owner(.small, .perOwner(100_000))
        case .notificationPolicy, .preferences, .furtherPreferences: .owner(.medium, .perOwner(100))
        case .note: .owner(.medium, .perOwner(20_000))
        case .filter: .owner(.large, .perOwner(200))
        case .scheduled: .owner(.large, .perOwner(1_000))
        case .notificationNumbers: .owner(.large, .perOwner(20_000))
        }
    }
}
