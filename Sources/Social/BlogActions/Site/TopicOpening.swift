import BlogModel
import BlogStore
import BlogText
import RecordCoding
import TupleSpace

/// Checks that opening a private topic publishes nothing that was written there in private. This needs no index.
///
/// No record tells a person's post from a program's, so every post counts. Only those from before a `TopicClosing` were
/// open already, unless they have been edited since.
struct TopicOpening: BlogService {
    let database: BlogDatabase

    /// - Throws: `topicStaysPrivate`.
    func steps(toOpen topic: TopicState) async throws -> [Transaction.Step] {
        guard let since = topic.privateSince else { return [] }
        let closing = try await server.readAllPages(TopicClosing.template(of: topic.id), from: BlogSpaces.settings)
            .first
        let earlier = try await posts(in: topic.id, before: closing?.id ?? .zero > since ? since : .zero)
        guard earlier.isEmpty else {
            try await refuseEdits(of: earlier, after: since)
            return [TopicClosing.removal(of: topic.id)]
        }
        // Somebody may post during the search. Pages and apps then write the topic's profile first, but programs do not.
        return [TopicClosing.removal(of: topic.id)]
            + Spelling.all(ofTopic: topic.spelling ?? topic.id.topic).map {
                .absent(space: BlogSpaces.posts, .init(PostTuple.plainLayout.template([.topic: .string($0)])))
            }
    }

    /// - Throws: `topicStaysPrivate` at the first post that is not so old.
    private func posts(in id: GroupID, before bound: TupleID) async throws -> Set<TupleID> {
        // The pattern finds all spellings of the topic, and spares the transfer of most other posts.
        let letters = id.topic.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? "[\($0)\($0.uppercased())]" : "." }
        let spelling = TemplateField.regex("^\(letters.joined())$|[^ -~]")
        let templates = [
            (PostTuple.plainLayout.template(matching: [.topic: spelling]), BlogSpaces.posts),
            (PostTuple.layout.template(matching: [.topic: spelling]), BlogSpaces.limited),
            (DeletedPost.layout.template(matching: [.topic: spelling]), BlogSpaces.limited),
        ]
        var found: Set<TupleID> = []
        for (template, space) in templates {
            var pages = PageReader(template, from: space, of: server)
            while let page = try await pages.next() {
                for stored in page {
                    let post = Post(stored, in: space)
                    let topic = post?.topic.text ?? DeletedPost.layout.row(stored)?[.topic].text
                    guard topic.map(Spelling.key) == id.topic else { continue }
                    guard stored.id < bound else { throw BlogError.topicStaysPrivate }
                    found.insert(post?.id ?? stored.id)
                }
            }
        }
        return found
    }

    private func refuseEdits(of posts: Set<TupleID>, after since: TupleID) async throws {
        var first = Page(limit: Limits.pageTuples)
        first.after = since
        var pages = PageReader(FactKind.edit.template(), from: BlogSpaces.relations, of: server, first: first)
        while let page = try await pages.next() {
            for case .edit(_, let post, _, _)? in page.map({ Fact($0.tuple.fields) }) where posts.contains(post) {
                throw BlogError.topicStaysPrivate
            }
        }
    }
}
