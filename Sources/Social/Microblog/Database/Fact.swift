import TupleSpace

/// The content of a tuple in `BlogSpaces.relations` or `BlogSpaces.own`. The first field is its kind, and the second its user.
package enum Fact: Equatable, Sendable {
    // Facts that others see. `author` is the post's author as the writer of the tuple claims, so code that shows the fact must check the post.
    case boost(by: AccountName, post: UInt64, author: AccountName)
    case favourite(by: AccountName, post: UInt64, author: AccountName)
    case follow(by: AccountName, AccountName)
    case reply(by: AccountName, post: UInt64, to: UInt64, author: AccountName)
    indirect case details(by: AccountName, post: UInt64, PostDetails)
    /// An earlier version of a post that its author edited.
    indirect case edit(by: AccountName, post: UInt64, message: String, PostDetails)
    /// The post shows another post. See `Quote`.
    case quote(by: AccountName, post: UInt64, of: UInt64)
    /// The post's quote policy. Without this fact, everybody may.
    case quotePolicy(by: AccountName, post: UInt64, QuotePolicy)
    /// The author of the quoted post no longer lets this post show it.
    case withdrawnQuote(by: AccountName, post: UInt64, of: UInt64)
    // Facts that only the user sees.
    case bookmark(by: AccountName, post: UInt64)
    case mute(by: AccountName, AccountName)
    case block(by: AccountName, AccountName)
    case followedTopic(by: AccountName, String)
    /// The user cleared the notifications up to this one.
    case cleared(by: AccountName, upTo: UInt64)
    case dismissed(by: AccountName, UInt64)
    /// Any other record.
    case record(PersonalRecord)

    /// The numbers of fields that tuples of these spaces can have. Each number needs its own template.
    static let arities = [(space: BlogSpaces.relations, fields: 3...5), (space: BlogSpaces.own, fields: 3...5)]

    init?(_ fields: [Value]) {
        guard fields.count >= 3, let kind = fields[0].text, let name = fields[1].name else { return nil }
        let (id, text) = (fields[2].id, fields[2].text)
        let fourth = fields.count > 3 ? fields[3] : .null
        switch (kind, fields.count, id, text) {
        case ("boost", 4, let post?, _):
            guard let author = fourth.name else { return nil }
            self = .boost(by: name, post: post, author: author)
        case ("favourite", 4, let post?, _):
            guard let author = fourth.name else { return nil }
            self = .favourite(by: name, post: post, author: author)
        case ("reply", 5, let post?, _):
            guard let parent = fourth.id, let author = fields[4].name else { return nil }
            self = .reply(by: name, post: post, to: parent, author: author)
        case ("details", 4, let post?, _):
            guard let entries = fourth.entries else { return nil }
            self = .details(by: name, post: post, PostDetails(entries))
        case ("edit", 5, let post?, _):
            guard let message = fourth.text, let entries = fields[4].entries else { return nil }
            self = .edit(by: name, post: post, message: message, PostDetails(entries, isRemote: name.isRemote))
        case ("quote", 4, let post?, _):
            guard let quoted = fourth.id else { return nil }
            self = .quote(by: name, post: post, of: quoted)
        case ("quote-policy", 4, let post?, _):
            guard let policy = fourth.text.flatMap(QuotePolicy.init) else { return nil }
            self = .quotePolicy(by: name, post: post, policy)
        case ("withdrawn-quote", 4, let post?, _):
            guard let quoted = fourth.id else { return nil }
            self = .withdrawnQuote(by: name, post: post, of: quoted)
        case ("follow", 3, _, let other?): self = .follow(by: name, AccountName(other))
        case ("bookmark", 3, let post?, _): self = .bookmark(by: name, post: post)
        case ("mute", 3, _, let other?): self = .mute(by: name, AccountName(other))
        case ("block", 3, _, let other?): self = .block(by: name, AccountName(other))
        case ("topic", 3, _, let topic?): self = .followedTopic(by: name, topic)
        case ("cleared", 3, let id?, _): self = .cleared(by: name, upTo: id)
        case ("dismissed", 3, let id?, _): self = .dismissed(by: name, id)
        default:
            guard let record = PersonalRecord(fields) else { return nil }
            self = .record(record)
        }
    }

    var fields: [Value] {
        switch self {
        case .boost(let name, let post, let author): [.string("boost"), .name(name), .id(post), .name(author)]
        case .favourite(let name, let post, let author):
            [.string("favourite"), .name(name), .id(post), .name(author)]
        case .follow(let name, let other): [.string("follow"), .name(name), .name(other)]
        case .reply(let name, let post, let parent, let author):
            [.string("reply"), .name(name), .id(post), .id(parent), .name(author)]
        case .details(let name, let post, let details): [.string("details"), .name(name), .id(post), details.value]
        case .edit(let name, let post, let message, let details):
            [.string("edit"), .name(name), .id(post), .string(message), details.value]
        case .quote(let name, let post, let quoted): [.string("quote"), .name(name), .id(post), .id(quoted)]
        case .quotePolicy(let name, let post, let policy):
            [.string("quote-policy"), .name(name), .id(post), .string(policy.rawValue)]
        case .withdrawnQuote(let name, let post, let quoted):
            [.string("withdrawn-quote"), .name(name), .id(post), .id(quoted)]
        case .bookmark(let name, let post): [.string("bookmark"), .name(name), .id(post)]
        case .mute(let name, let other): [.string("mute"), .name(name), .name(other)]
        case .block(let name, let other): [.string("block"), .name(name), .name(other)]
        case .followedTopic(let name, let topic): [.string("topic"), .name(name), .string(topic)]
        case .cleared(let name, let id): [.string("cleared"), .name(name), .id(id)]
        case .dismissed(let name, let id): [.string("dismissed"), .name(name), .id(id)]
        case .record(let record): record.fields
        }
    }

    var space: String {
        switch self {
        case .boost, .favourite, .follow, .reply, .details, .edit, .quote, .quotePolicy, .withdrawnQuote:
            BlogSpaces.relations
        case .bookmark, .mute, .block, .followedTopic, .cleared, .dismissed: BlogSpaces.own
        case .record(let record): record.kind.space
        }
    }

    var template: Template { Template(exactly: fields) }
}
