import Federation
import TupleSpace

/// A user's vote in a poll: `("vote", name, post, choices, question)` in `BlogSpaces.relations`. Nobody but the voter and servers can read it.
/// An answer to an event has a map in place of the question.
package struct Vote: Equatable, Sendable {
    /// The id of the vote's tuple, which tells the time of the vote.
    package var id = TupleID.zero
    package var by: AccountName
    package var post: TupleID
    /// The numbers of the chosen options, from 0.
    package var choices: [Int]
    /// See `PostQuestion.digest`.
    package var question: UInt64
    /// When the user was reminded of the event, by an earlier answer.
    package var reminded: WallTime?

    package init(by name: AccountName, post: TupleID, choices: [Int], question: UInt64) {
        by = name
        self.post = post
        self.choices = choices
        self.question = question
    }

    /// - Returns: nil for a record of another kind, and for impossible choices.
    package init?(_ record: PersonalRecord, id: TupleID) {
        guard record.kind == .vote, record.isWellFormed, let post = record[.post].tupleID,
            case .list(let choices) = record[.choices], choices.count <= FederationLimits.pollOptions,
            let question = record[.question].entries == nil ? record[.question].unsigned : EventAnswer.question
        else { return nil }
        self.init(by: record.by, post: post, choices: choices.compactMap(\.int), question: question)
        self.id = id
        reminded = record[.question].entries?["reminded"]?.time
    }

    package var record: PersonalRecord {
        let asked: Value =
            question == EventAnswer.question ? .map(["reminded": reminded.map { .time($0) }]) : .unsigned(question)
        return PersonalRecord.vote(
            by: by, post: .id(post), choices: .list(choices.map { .int(Int64($0)) }), question: asked)
    }

    /// Finds all votes for a post.
    /// - Parameters:
    ///   - name: the voter; nil: anybody.
    ///   - question: the hash of the poll's question at that time; nil: any.
    package static func template(by name: AccountName? = nil, post: TupleID, question: UInt64? = nil) -> Template {
        PersonalRecord.Kind.vote.template(by: name, [.post: .id(post), .question: question.map { .unsigned($0) }])
    }
}
