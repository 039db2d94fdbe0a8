import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Localization
import Timeouts
import TupleSpace

/// A user's settings for another person whom they follow or mute, and their private notes.
extension RelationshipService {
    package func followOptions(of name: AccountName, about other: AccountName) -> FollowOptions {
        index.read { $0.personal.followOptions(of: name, about: other) ?? FollowOptions() }
    }

    package func setFollowOptions(_ followOptions: FollowOptions, about other: AccountName, as user: SignedInUser)
        async throws
    {
        guard followOptions != self.followOptions(of: user.name, about: other) else { return }
        try followOptions.check()
        try await database.commit(BlogTransaction(as: user, steps(to: followOptions, about: other, by: user.name)))
    }

    func steps(
        to followOptions: FollowOptions, about other: AccountName, by name: AccountName
    ) -> [Transaction.Step] {
        let former = PersonalRecord.Kind.followOptions.template(by: name, about: .name(other))
        let taken = Transaction.Step.takeIfAny(space: BlogSpaces.own, .init(former))
        guard followOptions != FollowOptions() else { return [taken] }
        let since = index.read { $0.followers.watchers(of: other)[name] }
        return [taken, followOptions.record(of: other, by: name, notifiesSince: since).written]
    }

    /// Mutes a user, or changes the settings of the mute.
    /// - Parameters:
    ///   - hearsThem: whether the user is still notified of what this person does.
    ///   - seconds: the duration; nil if the mute does not end.
    package func mute(_ name: AccountName, hearsThem: Bool, seconds: UInt64?, as user: SignedInUser) async throws {
        guard name != user.name else { throw BlogError(.invalid, "This is your own account.") }
        let longest = TimeSpan.longestLease.wholeSeconds
        guard seconds ?? 0 <= longest else {
            throw BlogError(.invalid, "A mute ends after at most \(longest) seconds, or never.")
        }
        try await overruledImports(of: user).remove(.mute, about: name)
        var followOptions = followOptions(of: user.name, about: name)
        followOptions.hearsMuted = hearsThem
        followOptions.mutedUntil = seconds.map { clock.now + .seconds($0) }
        let mute = Fact.mute(by: user.name, name)
        let lease = seconds.map { Timeout.lasting(.seconds($0)) } ?? .forever
        let steps: [Transaction.Step] = [
            .takeIfAny(space: mute.space, .init(mute.template)), .write(mute.fields, to: mute.space, lease: lease),
        ]
        try await database.commit(
            BlogTransaction(as: user, steps + self.steps(to: followOptions, about: name, by: user.name)))
    }

    /// Ends mutes by the clock, until the task is cancelled.
    package func endMutes() async {
        while await Task.pause(for: .seconds(1)) { index.endMutes() }
    }

    /// Resets the settings that only make sense while the user follows or mutes somebody.
    func resetFollowOptions(about name: AccountName, after relation: Relation, as user: SignedInUser) async throws {
        var followOptions = followOptions(of: user.name, about: name)
        if relation == .mute {
            followOptions.hearsMuted = false
            followOptions.mutedUntil = nil
            return try await setFollowOptions(followOptions, about: name, as: user)
        }
        followOptions.wantsNotifications = false
        followOptions.hidesBoosts = false
        followOptions.languages = []
        try await setFollowOptions(followOptions, about: name, as: user)
        let personal = index.read { $0.personal[user.name] }
        let lists = (personal?.members ?? [:]).filter { $0.value[name] != nil }.keys.sorted()
        var records = lists.map { PersonalRecord.member(name, of: $0, by: user.name) }
        if personal?.endorsed[name] != nil {
            records.append(PersonalRecord.endorsement(by: user.name, user: .name(name)))
        }
        try await database.commit(
            as: user, groups: records.map { [.takeIfAny(space: $0.kind.space, .init($0.template))] })
    }

    /// Removes a follower, without blocking them.
    package func removeFollower(_ name: AccountName, as user: SignedInUser) async throws {
        let follow = Fact.follow(by: name, user.name)
        // Somebody who follows again needs a new approval.
        let approval = PersonalRecord.approvedFollower(by: user.name, user: .name(name))
        // The tuple belongs to the other person, so the server takes it.
        var transaction = BlogTransaction(for: user)
        let taken = transaction.add(.take(space: follow.space, .init(follow.template)))
        transaction.add(.takeIfAny(space: approval.kind.space, .init(approval.template)))
        transaction.federate(.remove(follow, taken))
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed {
            // This person did not follow the user.
            return
        }
        // A program may have written the tuple several times.
        try await database.takeAll(follow.template, follow.space)
    }

    // MARK: - Notes

    package func note(of name: AccountName, on other: AccountName) -> String {
        index.read { $0.ownRecords.note(of: name, on: other) }
    }

    /// - Parameter text: empty to delete the note.
    package func note(_ text: String, on name: AccountName, as user: SignedInUser) async throws {
        let text = PostRules.plain(message: text)
        guard text.count <= BlogLimits.noteLength, text.utf8.count <= BlogLimits.noteLength * 4 else {
            throw BlogError(
                .invalid, "A note has at most \(BlogLimits.noteLength) characters; this one has \(text.count).")
        }
        let notes = index.read { $0.personal.notes(of: user.name) }
        guard text.isEmpty || notes[name] != nil || notes.count < BlogLimits.notes else {
            throw BlogError(.tooMany, "You already have notes on \(BlogLimits.notes) people, the most you can.")
        }
        try await overruledImports(of: user).remove(.note, about: name)
        let new = PersonalRecord.note(by: user.name, user: .name(name), text: .string(text))
        try await database.keep(text.isEmpty ? nil : new, inPlaceOf: new.template(ignoring: .text), as: user)
    }

    // MARK: - Conversations

    /// Stops notifications about the conversation that a post belongs to, or resumes them.
    package func muteConversation(of id: TupleID, _ isSet: Bool, as user: SignedInUser) async throws {
        let isFirst = index.read { $0.personal.mutedThreads(of: user.name)[id] != nil }
        if isFirst, !isSet {
            // The post itself may be deleted, or hidden from the user.
            return try await database.set(
                PersonalRecord.mutedThread(by: user.name, post: .id(id)), false, as: user)
        }
        let post = try await timelines.status(id, for: user.reader).original.id
        let (first, muted) = index.read { state in
            (state.threads.beginning(ofThreadWith: post), state.personal.mutedThreads(of: user.name))
        }
        guard !isSet || muted.count < BlogLimits.mutedThreads || muted[first] != nil else {
            throw BlogError(.tooMany, "You already mute \(BlogLimits.mutedThreads) conversations, the most you can.")
        }
        try await database.set(PersonalRecord.mutedThread(by: user.name, post: .id(first)), isSet, as: user)
    }
}

extension RelationshipService {
    /// The first posts of the conversations that a user muted, last muted first. Pages use the ids of the tuples that muted them.
    package func mutedConversations(of name: AccountName, _ page: StatusPage) -> [(first: TupleID, id: TupleID)] {
        let muted = index.read { $0.personal.mutedThreads(of: name) }.sorted { $0.value > $1.value }
        return page.part(of: muted) { $0.value }.map { ($0.key, $0.value) }
    }
}
