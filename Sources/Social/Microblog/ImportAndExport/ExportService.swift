import BlogIndexing
import BlogStore
import Federation
import RecordCoding
import TupleSpace

/// Collects everything that one account has written and saved, within a limit on memory.
package final class ExportService: BlogService {
    package let database: BlogDatabase
    package let pictures: PictureService
    let timelines: TimelineService
    let relationships: RelationshipService
    let accounts: AccountService
    package let federation: FederationService
    package let outbox: OutboxService
    let mailboxes: MailboxService
    let memory: ExportMemory

    init(
        database: BlogDatabase, pictures: PictureService, timelines: TimelineService,
        relationships: RelationshipService, accounts: AccountService, federation: FederationService,
        outbox: OutboxService, mailboxes: MailboxService, memory: ExportMemory
    ) {
        self.database = database
        self.pictures = pictures
        self.timelines = timelines
        self.relationships = relationships
        self.accounts = accounts
        self.federation = federation
        self.outbox = outbox
        self.mailboxes = mailboxes
        self.memory = memory
    }

    package var clock: BlogClock { database.clock }

    /// Exports everything that the user has written and saved here.
    package func export(of user: SignedInUser) async throws -> AccountExport {
        try await database.check(user)
        return try await export(of: user.account)
    }

    /// The same for an admin or operator. The caller has to check the rights, and log this.
    package func export(of user: Account) async throws -> AccountExport {
        try await RequestScope.awaitTurn(at: memory.turns)
        var export = AccountExport()
        export.profile = user.profile
        let descriptions = pictures.descriptions(ofProfile: user)
        (export.avatarDescription, export.headerDescription) = (descriptions.avatar, descriptions.header)
        // The index must be up to date, because only it knows which posts the user's posts reply to.
        try await database.catchUp(.linearizable)
        var bytes = 0
        export.posts = try await ownPosts(of: user.name, counting: &bytes)
        export.personal = personalExport(of: user.name)
        export.email = try await mailboxes.confirmed(of: user.name)?.address
        export.personal.decisions = try await database.decisions(about: user.name)
        index.read { state in
            export.groups = state.groups.ids(of: user.name).filter { $0 != .everybody }.compactMap {
                state.groups[$0]?.label.title
            }.sorted()
            guard let person = state.person(user.name) else { return }
            let access = state.access(for: .member(user.name))
            func posts(_ marks: StoredList) -> [AccountExport.Reference] {
                var posts: [AccountExport.Reference] = []
                marks.forEach(newestFirst: false) { mark in
                    guard let post = state.facts[mark]?.markedPost, access.allows(post),
                        let author = state.author(ofPost: post)
                    else {
                        return true
                    }
                    posts.append(.init(id: post.description, user: author))
                    return true
                }
                return posts
            }
            // People who have not accepted yet belong to the list, too.
            export.following = (Array(person.following.keys) + state.requests.asked(by: user.name)).sorted()
            export.muted = person.muted.keys.sorted()
            export.blocked = person.blocked.keys.sorted()
            for (name, record) in state.personal[user.name]?.followOptions ?? [:]
            where person.follows(name) || person.mutes(name) {
                var options = record.followOptions
                options.isNotSuggested = false
                if options != FollowOptions() { export.followOptions[name] = options }
            }
            export.topics = person.topics.keys.sorted()
            export.bookmarks = posts(person.bookmarks)
            export.likes = posts(person.favourites)
            export.boosts = posts(person.boosts)
            export.votes = Self.votes(by: user.name, in: state)
            export.scheduled = state.ownRecords.scheduled(by: user.name).reversed().map { later in
                var post = AccountExport.Post(later)
                let isPrivate = later.draft.topic.map { state.topicRules.isPrivate(topic: TopicTable.key($0)) } ?? false
                if isPrivate || later.audience?.privateTopic != nil {
                    // Another instance may show the topic to everybody, and the text may name outsiders.
                    post.visibility = .direct
                    post.audience = [user.name]
                    if later.draft.chosenTopic?.isGroup == true { post.topic = PostTopic.none.text }
                }
                if let answered = later.draft.inReplyTo {
                    // Apps may reply to a boost by the boost's own id.
                    let id = state.facts.original(of: answered)
                    if access.allows(id) {
                        post.answers = state.author(ofPost: id).map { .init(id: id.description, user: $0) }
                    }
                }
                return post
            }
        }
        index.read { state in
            export.site = state.federation.site?.accountDomain
            export.mapNames(state.federation.actors.handle)
        }
        for text in export.personal.notes.map(\.text) + export.scheduled.map(\.message) {
            bytes += ResponseLimits.renderedBytes(of: text)
            try memory.check(bytes: bytes)
        }
        return export
    }

    func personalExport(of name: AccountName) -> PersonalExport {
        var export = PersonalExport()
        let personal = index.read { $0.personal[name] }
        export.lists = relationships.lists(of: name).map { list in
            let people = (personal?.members[list.id] ?? [:]).keys.sorted()
            return .init(title: list.title, replies: list.replies, isExclusive: list.isExclusive, people: people)
        }
        export.filters = timelines.filters(of: name).map(PersonalExport.Filter.init)
        export.notes = (personal?.notes ?? [:]).keys.sorted().map {
            .init(user: $0, text: relationships.note(of: name, on: $0))
        }
        export.pins = (personal?.pins ?? [:]).sorted { $0.value < $1.value }.map {
            .init(id: $0.key.description, user: name)
        }
        export.featuredTopics = accounts.featuredTopics(of: name, for: .member(name)).map(\.name)
        export.endorsed = (personal?.endorsed ?? [:]).keys.sorted()
        export.blockedHosts = relationships.hosts(blockedBy: name).sorted()
        export.collections = relationships.collections(of: name, for: .member(name)).map(PersonalExport.Collection.init)
        export.preferences = accounts.preferences(of: name)
        export.autoDeletion = AutoDeletionService(database: database).rule(of: name)
        return export
    }

    /// The user's posts as the user sees them, the oldest first.
    private func ownPosts(of name: AccountName, counting bytes: inout Int) async throws -> [AccountExport.Post] {
        var posts: [(id: TupleID, exported: AccountExport.Post)] = []
        for (space, template) in PostTuple.templates(by: name) {
            var pages = PageReader(template, from: space, of: server)
            while let page = try await pages.next() {
                // A post may be newer than the index, and from after its author's removal from a group.
                try await database.catchUpWithFoundTuples()
                for post in page.compactMap({ Post($0, in: space) }) {
                    guard !index.read({ $0.events.isWithheld(post.id) }) else { continue }
                    // Writes need the index's lock, too, so it is taken for one post at a time.
                    let (exported, size) = index.read { self.exported(post, $0) }
                    bytes += size
                    try memory.check(bytes: bytes)
                    posts.append((post.id, exported))
                }
            }
        }
        return posts.sorted { $0.id < $1.id }.map(\.exported)
    }

    private func exported(_ post: Post, _ state: BlogIndex.State) -> (AccountExport.Post, bytes: Int) {
        var post = post
        post.complete(in: state)
        let content = state.statuses.status(post, for: .member(post.user)).original.post
        var exported = AccountExport.Post(post, content, at: clock.time(of: post.id))
        for (place, picture) in exported.pictures.enumerated() {
            exported.pictures[place].focus = picture.id.flatMap { state.media[$0]?.files?.focus }
        }
        // Another instance may show the topic to everybody.
        if !state.topicRules.isVisible(post.topic.key, to: nil) { exported.visibility = .direct }
        if post.group != nil { (exported.visibility, exported.topic) = (.direct, PostTopic.none.text) }
        return (exported, content.details.renderedBytes(with: post.message) + post.topic.text.utf8.count)
    }
}

extension AccountExport.Post {
    fileprivate init(_ post: Post, _ content: PostContent, at time: WallTime) {
        // The content lacks the address of a quoted post that its author has withdrawn.
        self.init(time: time, topic: post.topic.text, message: content.message)
        id = post.id.description
        (choice, audience) = (post.audience.choice, post.audience.people)
        details = content.details
        details.attachments = []
        details.question = nil
        // The message of an event has its time and place.
        poll = content.details.poll == nil ? nil : content.results
        pictures = content.details.attachments.map {
            .init(description: $0.description, id: $0.id, name: $0.label?.name)
        }
        answers = content.parent.map { .init(id: $0.post.description, user: $0.account.name) }
        quotes = content.quote.flatMap { $0.isReadable ? .init(id: $0.post.description, user: $0.author) : nil }
    }
}

extension AccountExport.Post {
    fileprivate init(_ later: ScheduledPost) {
        let draft = later.draft
        let words = draft.quoted?.added(to: draft.message) ?? draft.message
        self.init(time: later.time, topic: draft.topic, message: draft.details.message(words))
        id = later.id.description
        choice = draft.choice
        details = draft.details
        details.attachments = []
        details.question = nil
        pictures = draft.details.attachments.map { .init(description: $0.description, id: $0.id, name: $0.label?.name) }
    }
}

extension ExportService {
    /// The user's votes, the oldest first, without those in polls that no longer exist.
    private static func votes(by name: AccountName, in state: BlogIndex.State) -> [AccountExport.Vote] {
        let records = state.people.records(.vote, of: name).sorted { $0.key < $1.key }
        return records.compactMap { id, record in
            guard let vote = Vote(record, id: id), let author = state.author(ofPost: vote.post),
                state.access(for: .member(name)).allows(vote.post),
                let question = state.details(of: vote.post)?.question
            else { return nil }
            let own = state.voteCounts.results(of: question, in: vote.post, for: name).ownChoices.map {
                question.options[$0]
            }
            return own.isEmpty ? nil : .init(post: .init(id: vote.post.description, user: author), options: own)
        }
    }
}

extension Fact {
    /// The post that the user likes, has boosted or has bookmarked.
    fileprivate var markedPost: TupleID? {
        switch self {
        case .boost(_, let post, _), .favourite(_, let post, _), .bookmark(_, let post): post
        case .follow, .reply, .details, .edit, .quote, .quotePolicy, .withdrawnQuote, .mute, .block, .followedTopic,
            .cleared, .dismissed, .record:
            nil
        }
    }
}
