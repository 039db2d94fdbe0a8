extension Fact {
    /// Whether anybody could see or do more without this fact. The switches have no `default`, so a new kind must say so.
    package var restricts: Bool {
        switch self {
        case .boost, .favourite, .follow, .edit, .bookmark, .followedTopic: false
        // The index keeps their `restrictingPart`.
        case .details: false
        // A reply and a quote obey the rules of the other post's author.
        case .reply, .quote, .quotePolicy, .withdrawnQuote, .mute, .block, .cleared, .dismissed: true
        case .record(let record): record.kind.restricts
        }
    }
}

extension PersonalRecord.Kind {
    var restricts: Bool {
        switch self {
        case .pin, .vote, .featuredTopic, .endorsement, .collection, .collected, .list, .listMember, .push,
            .alias, .successor, .note, .marker, .acceptedNotifications, .notificationNumbers, .formerFollower,
            .approvedFollower, .acceptingFollowers, .severed, .undelivered, .notice, .overQuota, .scheduled,
            .announcementRead, .announcementReaction:
            false
        case .preferences, .furtherPreferences, .notificationPolicy, .refusedNotifications, .approvesFollowers,
            .heldFollower, .closedBoost, .approval, .blockedHost, .followOptions, .mutedThread, .autoDeletion,
            .conversation, .filter:
            true
        }
    }
}

extension PostDetails {
    /// The details without their long texts. The warning still hides the post, and its pictures still count as used.
    package var restrictingPart: PostDetails {
        func cut(_ text: String, to length: Int) -> String { String(text.unicodeScalars.prefix(length)) }
        var part = self
        part.warning = cut(warning, to: BlogLimits.warningLength)
        part.language = nil
        part.attachments = attachments.prefix(BlogLimits.picturesPerPost).map {
            AttachedPicture(
                id: $0.id, description: cut($0.description, to: BlogLimits.pictureDescriptionLength), width: $0.width,
                height: $0.height)
        }
        return part
    }
}
