import Foundation
import TupleSpace
import WebResources

/// A post of a new demo. The people are invented; `Sources/Social/WebResources/sample-posts.json` contains their posts.
package struct SamplePost: Decodable, Sendable {
    package var user: String
    package var message: String
    /// The language of the message as a short code; nil for English.
    package var language: String?
    /// The users who like the post.
    package var likes: [String]?
    package var replies: [SamplePost]?

    /// The posts that answer no other, from the oldest to the newest.
    package static func all() throws -> [SamplePost] {
        guard let file = web_resource("sample-posts.json")?.pointee else {
            preconditionFailure("sample-posts.json is not in Sources/Social/WebResources/WebResources.c")
        }
        return try JSONDecoder().decode([SamplePost].self, from: Data(bytes: file.bytes, count: file.count))
    }

    /// Writes all sample posts, unless the oldest one exists. Call this only if there are no accounts.
    /// - Returns: the number of new posts.
    package static func writeAll(to store: any TupleStore) async throws -> Int {
        let posts = try all()
        guard let oldest = posts.first else { return 0 }
        let template = Template.strings(oldest.user, nil, oldest.message)
        guard try await store.count(template, in: BlogSpaces.posts).count == 0 else { return 0 }
        var count = 0
        for post in posts { count += try await post.write(to: store, answering: nil) }
        return count
    }

    /// Writes the post and its replies.
    private func write(to store: any TupleStore, answering parent: Post?) async throws -> Int {
        let topic = Post.firstWord(of: message) ?? parent?.topic ?? Post.noTopic
        try PostRules.check(user: user, topic: topic, message: message)
        let author = AccountName(user)
        var steps: [Transaction.Step] = [
            .write([.string(user), .string(topic), .string(message)], to: BlogSpaces.posts)
        ]
        func add(_ kind: String, by name: AccountName, _ more: [Value]) {
            let fields: [Transaction.Field] =
                [.value(.string(kind)), .value(.name(name)), .id(ofStep: 1)] + more.map { .value($0) }
            steps.append(.write(space: BlogSpaces.relations, .init(fields), lease: .forever))
        }
        if let parent { add("reply", by: author, [.id(parent.id.rawValue), .name(parent.user)]) }
        if let language { add("details", by: author, [.map(["language": .string(language)])]) }
        for name in likes ?? [] { add("favourite", by: AccountName(name), [.name(author)]) }
        // A transaction, because readers must not see a reply as a post of its own.
        let done = try await store.run(Transaction([.init(.always, steps)])).done
        guard case .written(let id, _)? = done?.results.dropFirst().first else { return 0 }
        let post = Post(id: id, user: author, topic: topic, message: message)
        var count = 1
        for reply in replies ?? [] { count += try await reply.write(to: store, answering: post) }
        return count
    }
}
