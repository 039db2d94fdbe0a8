@testable import BlogModel
import TestIDs
import TupleSpace

/// Makes random tuples of every kind that users own. The switches have no `default`, so a new kind needs a sample.
struct RecordSamples {
    let owner: AccountName
    let other: AccountName
    let post: TupleID
    let author: AccountName
    /// A small number that varies the content.
    let number: UInt64

    func fields(of kind: FactKind) -> [Value] {
        let fact: Fact =
            switch kind {
            case .boost: .boost(by: owner, post: post, author: author)
            case .favourite: .favourite(by: owner, post: post, author: author)
            case .follow: .follow(by: owner, other)
            case .reply: .reply(by: owner, post: post, to: TupleID(number), author: other)
            case .details: .details(by: owner, post: post, PostDetails())
            case .edit: .edit(by: owner, post: post, message: "before \(number)", PostDetails())
            case .quote: .quote(by: owner, post: post, of: TupleID(number))
            case .quotePolicy: .quotePolicy(by: owner, post: post, .nobody)
            case .withdrawnQuote: .withdrawnQuote(by: owner, post: post, of: TupleID(number))
            case .bookmark: .bookmark(by: owner, post: post)
            case .mute: .mute(by: owner, other)
            case .block: .block(by: owner, other)
            case .topic: .followedTopic(by: owner, "tea\(number)")
            case .cleared: .cleared(by: owner, upTo: NotificationID(post))
            case .dismissed: .dismissed(by: owner, NotificationID(post))
            }
        return fact.fields
    }

    func fields(of kind: PersonalRecord.Kind) -> [Value] {
        let (user, id, text) = (Value.name(other), Value.unsigned(number), Value.string("tea\(number)"))
        let values: [Value] =
            switch kind {
            case .pin, .mutedThread, .acceptingFollowers: [.id(post)]
            case .vote: [.id(post), .list([.int(0)]), id]
            case .featuredTopic: [text]
            case .endorsement, .acceptedNotifications, .formerFollower, .approvedFollower, .heldFollower: [user]
            case .collection, .list, .filter, .push: [text, .map([])]
            case .collected, .listMember: [id, user]
            case .alias, .successor: [.string("bea@b.example"), .string("https://b.example/\(number)")]
            case .closedBoost: [.id(post), .bool(true)]
            case .approval: [.id(post), .list([.string("Quote"), id]), .string("")]
            case .note: [user, text]
            case .marker: [.string("home"), .id(post), id]
            case .notificationPolicy: [.map(["not_following": .string(number == 1 ? "filter" : "drop")])]
            case .refusedNotifications: [user, .id(post)]
            case .notificationNumbers: [id, .list([])]
            case .approvesFollowers: [.bool(true)]
            case .severed: [.string("b.example"), id, .list([.int(1), .int(2)])]
            case .undelivered: [.string("b.example"), .id(post)]
            case .notice: [.string(AccountEvent.restored.rawValue), id, .null]
            case .overQuota: [.string("chosen"), id]
            case .blockedHost: [.string("b\(number).example")]
            case .followOptions: [user, .map(["notify": .bool(true)])]
            case .preferences: [.map(["hides-follows": .bool(number == 1)])]
            case .furtherPreferences: [.map(["shows-media": .bool(number == 1)])]
            case .scheduled: [.unsigned(4_000_000_000_000 + number), .map(["message": text])]
            case .autoDeletion: [.map(["days": .unsigned(300 + number)])]
            case .announcementRead: [id]
            case .announcementReaction: [id, .string("👍")]
            case .conversation: [id, .id(post), .int(0)]
            }
        return PersonalRecord(kind, by: owner, values).fields
    }

    /// One tuple of each kind.
    var all: [(fields: [Value], space: String)] {
        FactKind.allCases.map { (fields(of: $0), $0.layout.space) }
            + PersonalRecord.Kind.allCases.map { (fields(of: $0), $0.space) }
    }
}
