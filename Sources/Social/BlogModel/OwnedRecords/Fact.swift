import Federation
import TupleSpace

/// The content of a tuple in `BlogSpaces.relations` or `BlogSpaces.own`. The first field is its kind, and the second its user.
package enum Fact: Equatable, Sendable {
    // Facts that others see. `author` is the post's author as the writer of the tuple claims, so code that shows the fact must check the post.
    case boost(by: AccountName, post: TupleID, author: AccountName)
    case favourite(by: AccountName, post: TupleID, author: AccountName)
    case follow(by: AccountName, AccountName)
    case reply(by: AccountName, post: TupleID, to: TupleID, author: AccountName)
    indirect case details(by: AccountName, post: TupleID, PostDetails)
    /// An earlier version of a post that its author edited.
    indirect case edit(by: AccountName, post: TupleID, message: String, PostDetails)
    /// The post shows another post. See `Quote`.
    case quote(by: AccountName, post: TupleID, of: TupleID)
    /// The post's quote policy. Without this fact, everybody may.
    case quotePolicy(by: AccountName, post: TupleID, QuotePolicy)
    /// The author of the quoted post no longer lets this post show it.
    case withdrawnQuote(by: AccountName, post: TupleID, of: TupleID)
    // Facts that only the user sees.
    case bookmark(by: AccountName, post: TupleID)
    case mute(by: AccountName, AccountName)
    case block(by: AccountName, AccountName)
    case followedTopic(by: AccountName, String)
    /// The user cleared the notifications up to this one.
    case cleared(by: AccountName, upTo: NotificationID)
    case dismissed(by: AccountName, NotificationID)
    /// Any other record.
    case record(PersonalRecord)

    /// The numbers of fields that tuples of these spaces can have. Each number needs its own template.
    package static let arities = [(space: BlogSpaces.relations, fields: 3...5), (space: BlogSpaces.own, fields: 3...5)]

    private static let kinds = FactKind.allCases.map { (kind: $0, columns: $0.layout.columns) }
    private static let tags = FactKind.allCases.map(\.rawValue)

    package init?(_ fields: [Value]) {
        guard let row = OwnedRow(fields) else { return nil }
        guard let index = Self.tags.firstIndex(of: row.tag) else {
            guard let record = PersonalRecord(fields) else { return nil }
            self = .record(record)
            return
        }
        let (kind, columns) = Self.kinds[index]
        guard fields.count == OwnedRow.firstColumn + columns.count else { return nil }
        let name = row.owner
        func value(_ column: OwnedColumn) -> Value { row[column, of: columns] }
        switch kind {
        case .boost:
            guard let post = value(.post).tupleID, let author = value(.author).name else { return nil }
            self = .boost(by: name, post: post, author: author)
        case .favourite:
            guard let post = value(.post).tupleID, let author = value(.author).name else { return nil }
            self = .favourite(by: name, post: post, author: author)
        case .reply:
            guard let post = value(.post).tupleID, let parent = value(.parent).tupleID,
                let author = value(.parentAuthor).name
            else { return nil }
            self = .reply(by: name, post: post, to: parent, author: author)
        case .details:
            guard let post = value(.post).tupleID, let entries = value(.map).entries else { return nil }
            self = .details(by: name, post: post, PostDetails(entries))
        case .edit:
            guard let post = value(.post).tupleID, let message = value(.formerMessage).text,
                let entries = value(.map).entries
            else { return nil }
            self = .edit(
                by: name, post: post, message: message, PostDetails(entries, isRemote: name.isRemote, mayBeEvent: true))
        case .quote:
            guard let post = value(.post).tupleID, let quoted = value(.quoted).tupleID else { return nil }
            self = .quote(by: name, post: post, of: quoted)
        case .quotePolicy:
            guard let post = value(.post).tupleID, let policy = value(.policy).text.flatMap(QuotePolicy.init) else {
                return nil
            }
            self = .quotePolicy(by: name, post: post, policy)
        case .withdrawnQuote:
            guard let post = value(.post).tupleID, let quoted = value(.quoted).tupleID else { return nil }
            self = .withdrawnQuote(by: name, post: post, of: quoted)
        case .follow:
            guard let other = value(.user).text else { return nil }
            self = .follow(by: name, AccountName(other))
        case .bookmark:
            guard let post = value(.post).tupleID else { return nil }
            self = .bookmark(by: name, post: post)
        case .mute:
            guard let other = value(.user).text else { return nil }
            self = .mute(by: name, AccountName(other))
        case .block:
            guard let other = value(.user).text else { return nil }
            self = .block(by: name, AccountName(other))
        case .topic:
            guard let topic = value(.topic).text else { return nil }
            self = .followedTopic(by: name, topic)
        case .cleared:
            guard let id = value(.notification).notificationID else { return nil }
            self = .cleared(by: name, upTo: id)
        case .dismissed:
            guard let id = value(.notification).notificationID else { return nil }
            self = .dismissed(by: name, id)
        }
    }

    package var fields: [Value] {
        switch self {
        case .boost(let name, let post, let author):
            FactKind.boost.fields(by: name, [.post: .id(post), .author: .name(author)])
        case .favourite(let name, let post, let author):
            FactKind.favourite.fields(by: name, [.post: .id(post), .author: .name(author)])
        case .follow(let name, let other): FactKind.follow.fields(by: name, [.user: .name(other)])
        case .reply(let name, let post, let parent, let author):
            FactKind.reply.fields(by: name, [.post: .id(post), .parent: .id(parent), .parentAuthor: .name(author)])
        case .details(let name, let post, let details):
            FactKind.details.fields(by: name, [.post: .id(post), .map: details.value])
        case .edit(let name, let post, let message, let details):
            FactKind.edit.fields(by: name, [.post: .id(post), .formerMessage: .string(message), .map: details.value])
        case .quote(let name, let post, let quoted):
            FactKind.quote.fields(by: name, [.post: .id(post), .quoted: .id(quoted)])
        case .quotePolicy(let name, let post, let policy):
            FactKind.quotePolicy.fields(by: name, [.post: .id(post), .policy: .string(policy.rawValue)])
        case .withdrawnQuote(let name, let post, let quoted):
            FactKind.withdrawnQuote.fields(by: name, [.post: .id(post), .quoted: .id(quoted)])
        case .bookmark(let name, let post): FactKind.bookmark.fields(by: name, [.post: .id(post)])
        case .mute(let name, let other): FactKind.mute.fields(by: name, [.user: .name(other)])
        case .block(let name, let other): FactKind.block.fields(by: name, [.user: .name(other)])
        case .followedTopic(let name, let topic): FactKind.topic.fields(by: name, [.topic: .string(topic)])
        case .cleared(let name, let id): FactKind.cleared.fields(by: name, [.notification: .id(id.tuple)])
        case .dismissed(let name, let id): FactKind.dismissed.fields(by: name, [.notification: .id(id.tuple)])
        case .record(let record): record.fields
        }
    }

    package var space: String {
        switch self {
        case .boost, .favourite, .follow, .reply, .details, .edit, .quote, .quotePolicy, .withdrawnQuote:
            BlogSpaces.relations
        case .bookmark, .mute, .block, .followedTopic, .cleared, .dismissed: BlogSpaces.own
        case .record(let record): record.kind.space
        }
    }

    package var template: Template { Template(exactly: fields) }
}
