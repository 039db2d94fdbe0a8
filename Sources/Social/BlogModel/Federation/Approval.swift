import Federation
import RecordCoding
import TupleSpace

/// A remote author's response to a quote of, a boost of or a reply to one of their posts, or a local author's refusal of a remote quote.
package struct Approval: Sendable {
    package struct Key: Hashable, Sendable {
        package var interaction: Interaction
        /// The quote or reply.
        package var post: TupleID
        /// The quoted or parent post, and its author. Programs could otherwise reuse an approval for another post.
        package var target: TupleID
        package var author: AccountName

        package init(interaction: Interaction, post: TupleID, target: TupleID, author: AccountName) {
            self.interaction = interaction
            self.post = post
            self.target = target
            self.author = author
        }

        /// The boosted post comes first, so that the record is deleted with it.
        package static func boost(_ boost: TupleID, of post: TupleID, _ author: AccountName) -> Key {
            Key(interaction: .boost, post: post, target: boost, author: author)
        }
    }

    package var key: Key
    /// The id of the document that proves the approval; empty if the author refused.
    package var id: String

    package init(_ id: String, _ key: Key) {
        self.id = id
        self.key = key
    }

    package init?(_ record: PersonalRecord) {
        guard record.kind == .approval, record.isWellFormed, let post = record[.post].tupleID,
            case .list(let about) = record[.target], let interaction = about.first?.text.flatMap(Interaction.init),
            let target = about.last?.tupleID, let id = record[.proof].text,
            record.by.isRemote || interaction == .quote && id.isEmpty
        else { return nil }
        self.init(id, Key(interaction: interaction, post: post, target: target, author: record.by))
    }

    /// The steps that store this response instead of an earlier one.
    package var steps: [Transaction.Step] {
        let record = PersonalRecord.approval(
            by: key.author, post: .id(key.post), target: .list([.string(key.interaction.rawValue), .id(key.target)]),
            proof: .string(id))
        return [
            .takeIfAny(space: record.kind.space, .init(record.template(ignoring: .proof))),
            record.written,
        ]
    }

    /// The step that stores a local author's refusal of a quote that the same transaction writes.
    package static func step(toRefuse quote: Transaction.Field, of post: KnownPost) -> Transaction.Step {
        let target = Value.list([.string(Interaction.quote.rawValue), .id(post.id)])
        return PersonalRecord.Kind.approval.step(
            by: AccountName(post.author), [.post: quote, .target: .value(target), .proof: .value(.string(""))])
    }

    package static func template(id: String, by author: AccountName) -> Template {
        PersonalRecord.Kind.approval.template(by: author, [.proof: .string(id)])
    }
}

/// A local author's approval of a remote quote or reply: `("granted", author, post, token, id of the quote or reply)` in `BlogSpaces.relations`.
package enum GrantedApproval {
    package enum Column: Int, CaseIterable { case author, post, token, activity }
    package static let layout = RecordLayout<Column>(
        "granted", in: BlogSpaces.relations, limits: .owner(.small, .perOwner(100_000)),
        onAccountDeletion: .remove(whereNamedIn: [.author]),
        afterRestore: .ifInLatestState)

    package static func template(_ token: String, about post: TupleID, by author: AccountName) -> Template {
        layout.template([.author: .name(author), .post: .id(post), .token: .string(token)])
    }

    package static func template(by author: String) -> Template { layout.template([.author: .string(author)]) }

    /// The steps that give or withdraw an approval.
    package static func steps(
        _ isGiven: Bool, _ interaction: Interaction, _ uri: String, about post: TupleID, by author: AccountName
    ) -> [Transaction.Step] {
        let fields = layout.fields {
            switch $0 {
            case .author: .name(author)
            case .post: .id(post)
            case .token: .string(interaction.token(for: uri))
            case .activity: .string(uri)
            }
        }
        return [.takeIfAny(space: BlogSpaces.relations, .init(exactly: fields))]
            + (isGiven ? [.write(fields, to: BlogSpaces.relations)] : [])
    }
}
