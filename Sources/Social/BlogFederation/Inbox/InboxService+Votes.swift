import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

extension InboxService {
    /// Counts a remote user's vote. Each of several choices arrives as an activity of its own.
    /// - Returns: false if the vote does not count.
    func vote(for option: String, in post: TupleID, by name: AccountName, _ transaction: inout BlogTransaction)
        async throws -> Bool
    {
        guard
            let poll = index.read({ $0.federatedPosts.remoteUserMayRead(post, name) ? $0.details(of: post)?.poll : nil }
            ),
            clock.now < poll.end,
            let choice = poll.options.firstIndex(of: option)
        else { return false }
        let template = Vote.template(by: name, post: post, question: poll.digest)
        let found = try await server.read(template, from: BlogSpaces.relations, timeout: .none, consistency: .local)
            .tuple?.tuple.fields
        let choices = ((found.flatMap { PersonalRecord($0) }.flatMap { Vote($0, id: .zero) }?.choices ?? []) + [choice])
            .sorted()
        guard PostQuestion.poll(poll).allows(choices) else { return false }
        transaction.add(
            found.map { .take(space: BlogSpaces.relations, .init(exactly: $0)) }
                ?? .absent(space: BlogSpaces.relations, .init(template)))
        transaction.add(Vote(by: name, post: post, choices: choices, question: poll.digest).record.written)
        return true
    }
}
