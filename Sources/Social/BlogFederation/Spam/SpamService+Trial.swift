import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Localization
import TupleSpace

/// The recent posts that new rules would have refused.
package struct RuleTrial: Sendable {
    package fileprivate(set) var examined = 0
    package fileprivate(set) var refused = 0
    /// The first few of them.
    package fileprivate(set) var examples: [(author: AccountName, reason: Phrase, excerpt: String)] = []

    /// Nil if no post would have been refused.
    package var summary: Phrase? {
        refused == 0
            ? nil : Phrase("Recent public posts that the new rules would have refused: \(refused) of \(examined).")
    }
}

extension SpamService {
    /// The number of newest posts of each space that a trial reads.
    private static let triedPosts = 1_000

    /// Tries the words and links that are not refused yet. It leaves out private posts, which the staff may not search.
    package func trial(words: [String], links: [String], by administrator: Administrator) async throws -> RuleTrial {
        try administrator.require(.admin)
        var (trial, new) = (RuleTrial(), SpamRules())
        let old = try await rules()
        new.words = words
        new.links = links
        new = try new.checked()
        new.words.removeAll(where: Set(old.words).contains)
        new.links.removeAll(where: Set(old.links).contains)
        guard !new.words.isEmpty || !new.links.isEmpty else { return trial }
        let (filter, privateTopics) = (SpamFilter(new), try await privateTopics())
        for (space, template) in PostTuple.templates() {
            let page = Page(limit: Self.triedPosts, order: .newest)
            let tuples = try await server.readAll(template, from: space, page: page, consistency: .local).tuples
            for post in tuples.compactMap({ Post($0, in: space) })
            where !post.visibility.isClosed && !privateTopics.contains(post.topic.key) {
                trial.examined += 1
                guard let reason = filter.reason(toRefuse: post) else { continue }
                trial.refused += 1
                if trial.examples.count < 5 {
                    trial.examples.append((post.user, reason.phrase, post.message.clipped(to: 200)))
                }
            }
        }
        return trial
    }

    /// The keys of the private topics.
    func privateTopics() async throws -> Set<String> {
        let topics = try await database.readAll(TopicRight.limits(TopicRight.isPrivate), from: BlogSpaces.topics)
        return Set(topics.compactMap(TopicRight.topic).map(TopicTable.key))
    }
}
