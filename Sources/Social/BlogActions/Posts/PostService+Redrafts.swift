import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Carries an audience from a post that an app deletes to the copy that it sends: see `RedraftMark`.
extension PostService {
    /// Call this before an app deletes a post.
    package func expectRedraft(of post: PostContent, by user: SignedInUser) async throws {
        var original = Draft(message: post.ownText, inReplyTo: post.parent?.post)
        original.details = post.details
        if let mark = mark(of: original, for: post.audience, by: user.name) { try await keep(mark, as: user) }
    }

    /// Call this before an app cancels a scheduled post.
    package func expectRedraft(ofScheduled id: TupleID, by user: SignedInUser) async throws {
        // Another server may have just written it.
        if index.read({ $0.ownRecords.scheduled(id) == nil }) { try await database.catchUp(.linearizable) }
        if let mark = (try? scheduledPost(id, of: user)).flatMap(mark(of:)) { try await keep(mark, as: user) }
    }

    /// Gives an app's draft the audiences of the posts that it copies.
    /// - Parameters:
    ///   - time: nil unless the draft is for later.
    ///   - mayLeave: whether the app says that the post is not for members only.
    ///   - send: publishes or schedules the draft.
    package func redrafting<Sent>(
        _ draft: Draft, at time: WallTime? = nil, mayLeave: Bool = false, as user: SignedInUser,
        _ send: (Draft) async throws -> Sent
    ) async throws -> Sent {
        let stored = try await marks(for: draft, by: user)
        let marks = stored + marks(ofScheduledLike: draft, at: time, by: user)
        var copy = draft
        copy.visibility = try await meantVisibility(of: draft)
        guard !marks.isEmpty else { return try await send(copy) }
        let digest = RedraftMark.digest(of: draft)
        let certain = marks.filter { $0.has(digest) }
        let possible = marks.filter { $0.mayBeOriginal(of: draft) }
        copy.originals += certain.map(\.audience).filter { !(mayLeave && $0.isMembersOnly && $0.privateTopic == nil) }
        // Most apps do not say that the text was Markdown.
        let unclearNames = Set(marks.flatMap(\.unclearNames))
        if draft.visibility.isClosed, !unclearNames.isDisjoint(with: namesThatMarkdownChanges(in: draft.message)) {
            copy.details.isMarkdown = true
        }
        // Local followers are members, so only remote ones must be left out.
        if !mayLeave, draft.visibility == .private, index.read(\.federation.isOn),
            possible.contains(where: \.audience.isMembersOnly)
        {
            copy.details.isMembersOnly = true
        }
        guard let doubt = (certain + possible).lazy.compactMap(\.audience.privateTopic).first else {
            return try await send(copy)
        }
        guard let topic = try await audience(of: copy, as: user).privateTopic else {
            guard certain.isEmpty, database.offers(.storedAudiences) else { return try await send(copy) }
            // A mark without limits lets the same draft pass next time.
            try await keep(RedraftMark(of: draft, for: Audience(.public), by: user.name), as: user)
            guard !doubt.isGroup else {
                throw BlogError(
                    .invalid,
                    "If this replaces your post in a group, add the group’s !name. If it is for other readers, send it again."
                )
            }
            throw BlogError(
                .invalid,
                "If this replaces your post in the private topic #\(doubt.text), add that hashtag. If it is for other readers, send it again."
            )
        }
        let sent = try await send(copy)
        let copied = (certain + possible).first { $0.audience.privateTopic == topic && stored.contains($0) }
        if let copied, copied.awaitsCopy {
            var done = copied
            done.awaitsCopy = false
            await log.attempt(to: "note the copy of a post") { try await keep(done, inPlaceOf: copied, as: user) }
        }
        return sent
    }

    /// Apps are told that the posts of a private topic are for followers, and repeat that in replies and quotes. Those are for the whole topic, too.
    private func meantVisibility(of draft: Draft) async throws -> Visibility {
        guard draft.visibility == .private, let answered = draft.inReplyTo ?? draft.quoted?.post else {
            return draft.visibility
        }
        if !index.read({ $0.isPresent(answered) }) { try await database.catchUp(.linearizable) }
        return index.read { state in
            let parent = state.facts.original(of: answered)
            return state.groups.id(ofPost: parent)?.isHashtag == true
                ? state.limited.visibility(of: parent) ?? .public : .private
        }
    }

    private func marks(for draft: Draft, by user: SignedInUser) async throws -> [RedraftMark] {
        // The deletion may have gone to another server. Apps send copies with a closed visibility, so no other post waits for the leader.
        // A copy can differ in its remote followers, its topic, or the meaning of its markup.
        let mayBeCopy =
            draft.visibility.isClosed
            && (index.read { draft.visibility == .private && $0.federation.isOn || !$0.topicRights.isEmpty }
                || draft.message.utf8.contains(where: "\\[`~*_&".utf8.contains))
        if mayBeCopy { try await database.catchUp(.linearizable) }
        return index.read { $0.settings.redraftMarks(of: user.name) }
    }

    /// Some apps send the copy of a scheduled post first, and cancel the original afterwards.
    private func marks(ofScheduledLike draft: Draft, at time: WallTime?, by user: SignedInUser) -> [RedraftMark] {
        guard draft.visibility.isClosed else { return [] }
        let all = index.read { $0.ownRecords.scheduled(by: user.name) }
        guard !all.isEmpty else { return [] }
        let digest = RedraftMark.digest(of: draft)
        return all.compactMap { later in
            guard let mark = mark(of: later), mark.mayBeOriginal(of: draft) else { return nil }
            // A copy for later may have both another text and another time. Its text names a private topic, but not the limit to members.
            return time == later.time || time != nil && mark.audience.privateTopic == nil || mark.has(digest)
                ? mark : nil
        }
    }

    private func mark(of later: ScheduledPost) -> RedraftMark? {
        mark(of: later.draft, for: audience(of: later), by: later.by)
    }

    /// Nil if an app can copy the audience by itself.
    private func mark(of original: Draft, for audience: Audience, by user: AccountName) -> RedraftMark? {
        var unclearNames: Set<AccountName> = []
        if audience.visibility.isClosed, original.details.isMarkdown, database.offers(.storedAudiences) {
            unclearNames = namesThatMarkdownChanges(in: original.message)
        }
        guard audience.isUnknownToApps || !unclearNames.isEmpty else { return nil }
        var mark = RedraftMark(of: original, for: audience, by: user)
        mark.unclearNames = unclearNames.sorted()
        return mark
    }

    private func namesThatMarkdownChanges(in text: String) -> Set<AccountName> {
        var markdown = PostDetails()
        markdown.isMarkdown = true
        return Set(mentioned(in: text, markdown)).symmetricDifference(mentioned(in: text, PostDetails()))
    }

    private func keep(_ mark: RedraftMark, inPlaceOf former: RedraftMark? = nil, as user: SignedInUser) async throws {
        let fields = database.offers(.storedAudiences) ? mark.fields : mark.shortFields
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(exactly: former?.fields ?? fields)),
            .write(fields, to: BlogSpaces.settings, lease: .lasting(RedraftMark.lifetime)),
        ]
        let transaction = BlogTransaction(for: user, steps)
        // Deleting must work when the user's share is full.
        try await database.commit(mark.audience == Audience(.public) ? transaction : transaction.essential)
    }
}
