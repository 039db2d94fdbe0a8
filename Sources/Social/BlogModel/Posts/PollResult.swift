import RecordCoding
import TupleSpace

/// The final totals of a local poll. Voters may later leave, lose their access or delete their votes, so the totals are stored at the end.
package struct PollResult: Sendable {
    /// Only programs write invalid votes, so few polls have more than some.
    private static let uncountedLimit = 1_000

    package let post: TupleID
    let author: AccountName
    /// See `Poll.digest`.
    let question: UInt64
    package let end: WallTime
    package let votes: [Int]
    package let voters: Int
    /// The ids of the votes whose voters could not read the poll at its end.
    package let uncounted: Set<TupleID>

    enum Column: Int, CaseIterable { case post, author, map }
    static let layout = RecordLayout<Column>(
        "poll result", in: BlogSpaces.settings, limits: .servers(.small, .onePer("poll")),
        onAccountDeletion: .remove(whereNamedIn: [.author]), afterRestore: .fromBackup)

    package init(
        of poll: Poll, in post: TupleID, by author: AccountName, _ totals: QuestionResults, uncounted: [TupleID]
    ) {
        (self.post, self.author, question, end) = (post, author, poll.digest, poll.end)
        (votes, voters) = (totals.votes, totals.voters)
        self.uncounted = Set(uncounted.sorted().prefix(Self.uncountedLimit))
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let post = row[.post].tupleID, let author = row[.author].name,
            let entries = row[.map].entries, let question = entries["question"]?.unsigned,
            let end = entries["end"]?.time, let voters = entries["voters"]?.int,
            case .list(let votes)? = entries["votes"], case .list(let uncounted)? = entries["uncounted"]
        else { return nil }
        (self.post, self.author, self.question, self.end) = (post, author, question, end)
        (self.votes, self.voters) = (votes.compactMap(\.int), voters)
        self.uncounted = Set(uncounted.compactMap(\.tupleID))
    }

    /// False if the poll was replaced or opened again, which programs and servers of release 0.6.0 can do.
    package func isOf(_ poll: Poll) -> Bool {
        question == poll.digest && end == poll.end && votes.count == poll.options.count
    }

    package var fields: [Value] {
        let totals: [Value] = votes.map { .int(Int64($0)) }
        let ids: [Value] = uncounted.sorted().map { .id($0) }
        let map = Value.map([
            "question": .unsigned(question), "end": .time(end), "votes": .list(totals), "voters": .int(Int64(voters)),
            "uncounted": .list(ids),
        ])
        return Self.layout.fields {
            switch $0 {
            case .post: .id(post)
            case .author: .name(author)
            case .map: map
            }
        }
    }

    package static func template(post: TupleID) -> Template { layout.template([.post: .id(post)]) }
}
