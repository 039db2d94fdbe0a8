import BlogStore
import RecordCoding
import TupleSpace

/// Fills a demo with sample people and posts.
package struct SampleService: BlogService {
    package let database: BlogDatabase
    let demoAccounts: DemoAccounts
    let pictures: PictureService
    let timelines: TimelineService
    let posts: PostService
    let relationships: RelationshipService

    /// Writes the sample of a demo, unless it is there or there are real accounts. It completes a sample whose writing was interrupted.
    /// - Returns: the number of posts in the sample, or 0 if it wrote none.
    package func write() async throws -> Int {
        let sample = try DemoSample()
        var users: [String: SignedInUser] = [:]
        for person in sample.people {
            var profile = Profile()
            profile.displayName = person.displayName
            profile.note = person.bio
            guard let user = try await demoAccounts.signIn(AccountName(person.user), profile: profile) else { return 0 }
            users[person.user] = user
        }
        // The welcome post comes last, also in the sample of earlier releases.
        let welcome = Post.layout.template([
            .author: sample.threads.last.map { .string($0.user) }, .topic: .string("welcome"),
        ])
        guard try await database.server.count(welcome, in: BlogSpaces.posts).count == 0 else { return 0 }
        return try await SampleWriter(service: self, users: users).write(sample)
    }
}

/// Acts as the people of the sample. Their posts are imported, because only imported posts can be older than the cluster.
private struct SampleWriter {
    private static let pollSeconds = 7 * 86_400

    let service: SampleService
    let users: [String: SignedInUser]

    /// - Returns: the number of posts.
    func write(_ sample: DemoSample) async throws -> Int {
        for person in sample.people {
            for other in person.follows {
                try await service.relationships.relate(AccountName(other), .follow, true, as: user(person.user))
            }
        }
        var count = 0
        for post in sample.threads { count += try await write(post, replyingTo: nil) }
        return count
    }

    /// Writes a post and its replies, and returns their number.
    private func write(_ post: DemoSample.Post, replyingTo parent: TupleID?) async throws -> Int {
        let id = try await service.posts.post(draft(of: post, replyingTo: parent), as: user(post.user))
        for name in post.likes ?? [] { try await service.posts.mark(id, .favourite, true, as: user(name)) }
        for (choice, option) in (post.poll ?? []).enumerated() {
            for name in option.voters { try await vote(choice, in: id, as: user(name)) }
        }
        var count = 1
        for reply in post.replies ?? [] { count += try await write(reply, replyingTo: id) }
        return count
    }

    private func draft(of post: DemoSample.Post, replyingTo parent: TupleID?) async throws -> Draft {
        let author = try user(post.user)
        var draft = Draft(message: post.message, answers: parent)
        // The account's time is the same in every attempt, so a second attempt imports no post twice.
        draft.written = post.minutesAgo.map { service.clock.time(of: author.account.id) - .minutes($0) }
        draft.details.language = post.language ?? "en"
        if let picture = post.picture {
            let file = try service.pictures.uploads.file(of: DemoSample.file(picture.file))
            draft.details.images = [
                try await service.pictures.upload(file, description: picture.description, as: author)
            ]
        }
        if let poll = post.poll {
            draft.details.poll = try Poll(
                options: poll.map(\.option), lasting: Self.pollSeconds, from: service.clock.now)
        }
        return draft
    }

    private func vote(_ choice: Int, in id: TupleID, as voter: SignedInUser) async throws {
        // An interrupted attempt may have voted already.
        let poll = try await service.timelines.status(id, for: .member(voter.name)).original.post.poll
        guard let poll, poll.isOpenToReader, !poll.isOver(at: service.clock.now) else { return }
        _ = try await service.posts.vote([choice], in: id, as: voter)
    }

    private func user(_ name: String) throws -> SignedInUser {
        guard let user = users[name] else { throw BlogError.noAccount }
        return user
    }
}
