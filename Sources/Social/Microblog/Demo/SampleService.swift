import BlogStore
import RecordCoding
import TupleSpace

/// Fills a demo with sample people, groups, posts and messages.
package struct SampleService: BlogService {
    package let database: BlogDatabase
    let demoAccounts: DemoAccounts
    let pictures: PictureService
    let timelines: TimelineService
    let posts: PostService
    let relationships: RelationshipService
    let groups: GroupService

    /// Writes the sample of a demo, unless it is there or there are real accounts. It completes a sample whose writing was interrupted.
    /// - Returns: the number of posts in the sample, or 0 if it wrote none.
    package func write() async throws -> Int {
        do {
            return try await write(DemoSample())
        } catch {
            // The first real account deletes the invented people, even while they write.
            guard try await demoAccounts.guest() == nil else { throw error }
            return 0
        }
    }

    private func write(_ sample: DemoSample) async throws -> Int {
        var users: [String: SignedInUser] = [:]
        for person in sample.people {
            var profile = Profile()
            profile.displayName = person.displayName
            profile.note = person.bio
            guard let user = try await demoAccounts.signIn(AccountName(person.user), profile: profile) else { return 0 }
            users[person.user] = user
        }
        // The welcome post comes last, also in the sample of earlier releases.
        let welcome = PostTuple.plainLayout.template([
            .author: sample.threads.last.map { .string($0.user) }, .topic: .string("welcome"),
        ])
        guard try await database.server.count(welcome, in: BlogSpaces.posts).count == 0 else { return 0 }
        return try await SampleWriter(service: self, users: users).write(sample)
    }
}

/// Acts as the people of the sample. Their posts are imported, because only imported posts can be older than the cluster.
private struct SampleWriter {
    private static let pollSeconds = 7 * 86_400
    private static let founder = Administrator.operator("demo")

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
        for post in sample.threads.dropLast() { count += try await write(post) }
        // The feature level of a new cluster rises a moment after its start, so the groups come late. If they are still refused, the demo asks again.
        try await service.groups.setMembersMayCreate(true, by: Self.founder)
        for group in sample.groups { count += try await write(group) }
        for post in sample.threads.suffix(1) { count += try await write(post) }
        return count
    }

    private func write(_ group: DemoSample.Group) async throws -> Int {
        let owner = try user(group.owner)
        let id = try await findOrCreate(group, of: owner)
        if id != .everybody {
            try await service.groups.add(group.members.map { AccountName($0) }, to: id, by: .user(owner))
        }
        // An interrupted attempt may have written some posts.
        let written = try await service.timelines.statuses(.group(id), StatusPage(limit: 40), for: owner.reader)
            .statuses
        var count = 0
        for post in group.threads {
            let known = written.first { $0.original.post.ownText == post.message }
            count += try await write(post, in: id, writtenAs: known?.id)
        }
        try await write(group.conversation ?? [])
        return count
    }

    /// Messages cannot be imported, so they are all new.
    private func write(_ conversation: [DemoSample.Message]) async throws {
        guard !conversation.isEmpty else { return }
        let guest = try user(DemoAccounts.guestName.text)
        let people = Set(conversation.map(\.user) + [guest.name.text]).sorted()
        // An interrupted attempt may have written the first messages.
        let last = try await service.timelines.conversations(StatusPage(limit: 1), of: guest).first?.last
        let written = conversation.firstIndex { last?.original.post.ownText.hasSuffix($0.text) == true }
        var parent = last?.id
        for message in conversation.dropFirst(written.map { $0 + 1 } ?? 0) {
            let names = people.filter { $0 != message.user }.map { "@\($0) " }.joined()
            var draft = Draft(message: names + message.text, inReplyTo: parent)
            draft.visibility = .direct
            draft.details.language = "en"
            parent = try await service.posts.post(draft, as: user(message.user))
        }
    }

    private func findOrCreate(_ group: DemoSample.Group, of owner: SignedInUser) async throws -> GroupID {
        if let known = service.groups.groups(of: owner).first(where: { $0.title == group.title }) { return known.id }
        let settings = GroupSettings(title: group.title, description: group.description, isOpen: group.isOpen)
        return try await service.groups.create(settings, by: .user(owner))
    }

    /// Writes a post and its replies, and returns their number.
    private func write(
        _ post: DemoSample.Post, replyingTo parent: TupleID? = nil, in group: GroupID? = nil,
        writtenAs known: TupleID? = nil
    ) async throws -> Int {
        var draft = try await draft(of: post, replyingTo: parent)
        draft.topic = group?.topic
        let id = if let known { known } else { try await service.posts.post(draft, as: user(post.user)) }
        for name in post.likes ?? [] { try await service.posts.mark(id, .favourite, true, as: user(name)) }
        let answers = post.event.map { [$0.coming, $0.maybe, $0.notComing] }
        for (choice, voters) in (answers ?? post.poll?.map(\.voters) ?? []).enumerated() {
            for name in voters { try await vote(choice, in: id, as: user(name)) }
        }
        var count = 1
        for reply in post.replies ?? [] { count += try await write(reply, replyingTo: id) }
        return count
    }

    private func draft(of post: DemoSample.Post, replyingTo parent: TupleID?) async throws -> Draft {
        let author = try user(post.user)
        var draft = Draft(message: post.message, inReplyTo: parent)
        // The account's time is the same in every attempt, so a second attempt imports no post twice.
        draft.written = post.minutesAgo.map { service.clock.time(of: author.account.id) - .minutes($0) }
        draft.details.language = post.language ?? "en"
        if let picture = post.picture {
            let file = try service.pictures.uploads.file(of: DemoSample.file(picture.file))
            draft.details.attachments = [
                try await service.pictures.upload(file, description: picture.description, as: author)
            ]
        }
        if let name = post.pdf {
            let file = try service.pictures.uploads.file(of: DemoSample.file(name))
            draft.details.attachments = [
                try await service.pictures.upload(file, named: name, description: "", as: author)
            ]
        }
        if let poll = post.poll {
            draft.details.question = .poll(
                try Poll(
                    options: poll.map(\.option), lasting: Self.pollSeconds, from: service.clock.now))
        }
        if let event = post.event {
            let start = WallTime.epoch + .days(service.clock.now.dayNumber + event.inDays) + .hours(event.hour)
            let occasion = Occasion(
                start: EventTime(start, offsetMinutes: 0), end: nil, zone: "UTC", place: event.place,
                isWeekly: event.isWeekly)
            draft.details.question = .event(EventPlan(occasion))
        }
        return draft
    }

    private func vote(_ choice: Int, in id: TupleID, as voter: SignedInUser) async throws {
        // An interrupted attempt may have voted already.
        let results = try await service.timelines.status(id, for: .member(voter.name)).original.post.results
        guard let results, results.isOpenToReader, !results.isOver(at: service.clock.now) else { return }
        _ = try await service.posts.vote([choice], in: id, as: voter)
    }

    private func user(_ name: String) throws -> SignedInUser {
        guard let user = users[name] else { throw BlogError.noAccount }
        return user
    }
}
