import TupleJSON
import TupleSpace

/// The effect that an incoming activity has on this instance.
enum ActivityEffect {
    /// The activity concerns no local user.
    case nothing
    case apply(VerifiedActivity.Kind)
    /// The activity proves nothing about this post or actor, so it must be fetched from its origin.
    case object(String)
    /// The actor claims to have moved to this account, which must confirm that.
    case successor(String)
}

/// Derives the effect of an activity from the local state. It fetches nothing.
struct Interpreter<Known: KnownState> {
    let site: SiteAddress
    let known: Known
    /// Whether this server has caught up with the cluster since the activity arrived: see `InboxRequest.isUncertain`.
    var isCurrent = false
    /// Milliseconds since 1970.
    var now = UInt64.max
    /// The relay that signed the request, if one did.
    var relay: Relay?

    /// - Parameters:
    ///   - person: the actor; nil if this instance does not know the actor. The activity may then turn out to have no
    ///     effect.
    ///   - isForwarded: whether the request is signed by somebody else.
    func effect(of activity: IncomingActivity, by person: RemotePerson?, isForwarded: Bool) -> ActivityEffect {
        if let relay, let effect = effect(of: activity, from: relay, isForwarded: isForwarded) { return effect }
        if !isForwarded, let effect = effect(ofResponse: activity, by: person) { return effect }
        switch activity.type {
        case "Create", "Update": return effect(ofNote: activity, by: person, isForwarded)
        case "Delete": return effect(ofDeletion: activity, by: person, isForwarded)
        case _ where isForwarded: return .nothing
        case "Undo": return effect(ofUndo: activity, by: person)
        case "Announce": return activity.announced == nil ? effect(ofBoost: activity, by: person) : .nothing
        case "Accept": return follower(in: activity, by: person).map { .apply(.accept($0)) } ?? .nothing
        case "Reject": return follower(in: activity, by: person).map { .apply(.reject($0)) } ?? .nothing
        case "Move": return effect(ofMove: activity, by: person)
        case "Flag": return effect(ofReport: activity)
        case Interaction.quote.request: return effect(ofRequest: activity, to: .quote)
        case Interaction.reply.request: return effect(ofRequest: activity, to: .reply)
        case "Add", "Remove": return effect(ofPin: activity, by: person)
        default:
            guard let kind = kind(of: activity, by: person) else { return .nothing }
            guard isBlocked(kind, by: person) else { return .apply(kind) }
            // Without a response, the other instance would show the request for ever.
            if case .follow(let name) = kind { return .apply(.refusedFollow(name)) }
            return .nothing
        }
    }

    // MARK: - Relations and reactions

    /// The actions that can be undone.
    /// - Parameter isUndone: whether the actor undoes the action, which needs no permission.
    private func kind(
        of activity: IncomingActivity, by person: RemotePerson?, isUndone: Bool = false
    ) -> VerifiedActivity.Kind? {
        switch activity.type {
        case "Follow": return localUser(activity.objectID).map { .follow($0) }
        case "Block": return localUser(activity.objectID).map { .block($0) }
        case "Like": return localPost(activity.objectID, for: person, isUndone).map { .like($0) }
        default: return nil
        }
    }

    private func effect(ofUndo activity: IncomingActivity, by person: RemotePerson?) -> ActivityEffect {
        guard let undone = IncomingActivity(activity.object, within: activity.actor) else {
            // Pleroma and Akkoma send only the id of the undone activity.
            let isOwn = person != nil && RemoteURL.areOfOneHost(activity.objectID, activity.actor)
            return isOwn ? .apply(.undoByID(activity.objectID)) : .nothing
        }
        guard undone.actor == activity.actor else { return .nothing }
        switch undone.type {
        case "Accept": return follower(in: undone, by: person).map { .apply(.reject($0)) } ?? .nothing
        case "Announce":
            if let post = known.post(uri: undone.objectID) {
                return person != nil || !post.isRemote ? .apply(.undo(.boost(post), id: undone.id)) : .nothing
            }
            // The boost may still be waiting for its post to be fetched, and must then find that it was undone. But
            // first this server must be up to date: a stored boost that it has not seen yet would stay for ever.
            guard isCurrent, isFollowed(person), RemoteURL.isValid(undone.objectID) else { return .nothing }
            return .apply(.undo(.boost(KnownPost(id: TupleID(0), author: "", isForAll: true)), id: undone.id))
        default:
            return kind(of: undone, by: person, isUndone: true).map { .apply(.undo($0, id: undone.id)) } ?? .nothing
        }
    }

    private func isBlocked(_ kind: VerifiedActivity.Kind, by person: RemotePerson?) -> Bool {
        guard let person else { return false }
        switch kind {
        case .follow(let name): return known.isBlocked(person.name, name)
        case .like(let post), .boost(let post): return known.isBlocked(person.name, post.author)
        case .refusedFollow, .post, .edit, .delete, .vote, .request, .response, .pin, .relay, .boostNote, .accept,
            .reject, .move, .report, .block, .changeProfile, .deleteAccount, .undo, .undoByID:
            return false
        }
    }

    private func isFollowed(_ person: RemotePerson?) -> Bool { person.map { known.isFollowed($0.name) } ?? false }

    private func localUser(_ id: String) -> String? {
        guard case .person(let name) = site.target(of: id), known.mayBeLocalUser(name) else { return nil }
        return name
    }

    /// A local post. Likes of remote posts are ignored.
    private func localPost(_ id: String, for person: RemotePerson?, _ isUndone: Bool = false) -> KnownPost? {
        known.post(uri: id).flatMap { !$0.isRemote && (isUndone || canRead($0, person)) ? $0 : nil }
    }

    private func canRead(_ post: KnownPost, _ person: RemotePerson?) -> Bool {
        post.isForAll || person.map { known.mayRead(post.id, $0.name) } ?? false
    }

    /// Local users see the boosts of the actors they follow, whoever wrote the post.
    private func effect(ofBoost activity: IncomingActivity, by person: RemotePerson?) -> ActivityEffect {
        let id = activity.objectID
        guard let post = known.post(uri: id) else {
            return isFollowed(person) && known.allows(id) ? .object(id) : .nothing
        }
        let isWanted =
            post.isRemote
            ? isFollowed(person) && (post.isForAll || post.author == person?.name) : canRead(post, person)
        return isWanted && !isBlocked(.boost(post), by: person) ? .apply(.boost(post)) : .nothing
    }

    // MARK: - Follows of local users

    /// The local user whose follow the actor accepts or rejects. The object may be the `Follow`, with or without its
    /// id, or only the id.
    private func follower(in activity: IncomingActivity, by person: RemotePerson?) -> String? {
        let (follow, own) = (activity.object, site.follow(activity.objectID))
        // No local user has asked to follow an unknown actor. And actors can accept or reject only follows of
        // themselves.
        guard let person, follow.types.isEmpty || follow.types.contains("Follow"),
            follow["object"]?.values.first?.id ?? activity.actor == activity.actor,
            let name = follow["actor"]?.values.first?.id.flatMap(localUser)
                ?? own.flatMap({ localUser(site.person($0.person)) }),
            known.hasAsked(name, toFollow: person.name)
        else { return nil }
        // The activity may refer to an earlier follow, which the user withdrew before asking again.
        let fact = known.follow(of: person.name, by: name)
        return own == nil || fact == nil || own?.fact == fact ? name : nil
    }

    /// Whether the activity accepts or rejects a follow by a local user or this site, judging by the id of its object.
    func isAnswerToFollow(_ activity: IncomingActivity) -> Bool {
        ["Accept", "Reject"].contains(activity.type)
            && (site.follow(activity.objectID) != nil || activity.objectID.hasPrefix(site.actor))
    }

    private func effect(ofMove activity: IncomingActivity, by person: RemotePerson?) -> ActivityEffect {
        // An actor can announce only their own move. Local users may follow, mute or block any stored actor.
        guard person != nil, activity.objectID == activity.actor,
            let target = activity.target, target != activity.actor
        else { return .nothing }
        if let name = localUser(target) {
            return known.aliases(of: name).contains(activity.actor) ? .apply(.move(to: .local(name))) : .nothing
        }
        return known.allows(target) ? .successor(target) : .nothing
    }

    // MARK: - Reports

    private func effect(ofReport activity: IncomingActivity) -> ActivityEffect {
        guard !known.refusesReports(from: RemotePerson.host(of: activity.actor)) else { return .nothing }
        let objects = activity.objects.prefix(FederationLimits.reportedPosts + 1)
        let posts = objects.compactMap { known.post(uri: $0) }.filter { !$0.isRemote || $0.isInLocalThread }
        var people: [String] = []
        // Some instances name only the posts.
        for name in objects.compactMap(localUser) + posts.map(\.author) where !people.contains(name) {
            people.append(name)
        }
        guard !people.isEmpty else { return .nothing }
        let comment = activity.content.shortened(to: FederationLimits.reportBytes)
        return .apply(.report(RemoteReport(people: people, posts: posts, comment: comment)))
    }

    // MARK: - Notes

    private func effect(ofNote activity: IncomingActivity, by person: RemotePerson?, _ isForwarded: Bool)
        -> ActivityEffect
    {
        if activity.type == "Update", activity.objectID == activity.actor {
            guard let stored = known.person(id: activity.actor) else { return .nothing }
            guard isForwarded else { return .apply(.changeProfile) }
            // Even a version that equals the stored one needs a check: an earlier claim may still be waiting for its own.
            return known.refuses(stored) ? .nothing : .object(activity.actor)
        }
        guard let note = activity.note else {
            // The activity has only the id of the note, so the activity itself must concern a local user.
            let isWanted =
                known.post(uri: activity.objectID) != nil || isFollowed(person)
                || activity.people.contains { localUser($0) != nil }
            return isWanted && known.allows(activity.objectID) ? .object(activity.objectID) : .nothing
        }
        guard !Note.types.isDisjoint(with: activity.object.types), let kind = kind(of: note, in: activity, by: person)
        else { return .nothing }
        let isProven = !isForwarded && note.author == activity.actor && RemoteURL.areOfOneHost(note.id, activity.actor)
        if isProven { return .apply(kind) }
        return known.allows(note.id) ? .object(note.id) : .nothing
    }

    /// The effect of a note that its author has created or edited.
    /// - Returns: nil if the note concerns no local user.
    func kind(of note: Note, in activity: IncomingActivity, by person: RemotePerson?) -> VerifiedActivity.Kind? {
        if let post = known.post(uri: note.id), !post.isFetched || activity.type == "Update" {
            let isByAuthor = post.isRemote && person.map { $0.name == post.author } ?? true
            return isByAuthor && activity.type == "Update" ? .edit(note) : nil
        }
        if let option = note.vote, let poll = note.inReplyTo.flatMap({ localPost($0, for: person) }) {
            return .vote(option, in: poll)
        }
        guard !note.isEmpty else { return nil }
        // A remote post that is not public may have been sent to several instances, so only local parents need a check.
        let answered = note.inReplyTo.flatMap { known.post(uri: $0) }
            .flatMap { $0.isRemote || canRead($0, person) ? $0 : nil }
        // The edit of an old post is not shown to followers as new. But the edit of a recent post may overtake the
        // post, which then arrives with its old text. Direct posts must not reach followers.
        let isForFollowers = ![nil, .direct].contains(note.audience)
        if activity.type == "Create" || isRecent(note), isForFollowers, isFollowed(person) {
            return .post(note, answers: answered)
        }
        var people = note.people.compactMap(localUser)
        if let answered, !answered.isRemote { people.append(answered.author) }
        if let quoted = note.quote.flatMap({ localPost($0, for: person) }) { people.append(quoted.author) }
        let isBlocked = person.map { person in people.allSatisfy { known.isBlocked(person.name, $0) } } ?? false
        guard answered != nil || !people.isEmpty, people.isEmpty || !isBlocked else { return nil }
        return .post(note, answers: answered)
    }

    /// Whether an edit of this note may have overtaken the note itself.
    func isRecent(_ note: Note) -> Bool {
        note.published.map { $0 &+ FederationLimits.editMilliseconds > now } ?? false
    }

    private func effect(
        ofDeletion activity: IncomingActivity, by person: RemotePerson?, _ isForwarded: Bool
    ) -> ActivityEffect {
        let isKnown = known.person(id: activity.actor) != nil
        // An instance announces the deletion of an account to everybody. The key is already gone, so nothing could be
        // verified about an unknown actor.
        if activity.objectID == activity.actor {
            return !isKnown ? .nothing : isForwarded ? .object(activity.actor) : .apply(.deleteAccount)
        }
        guard RemoteURL.areOfOneHost(activity.objectID, activity.actor) else { return .nothing }
        if isForwarded, let person, known.hasApproval(activity.objectID, by: person.name) {
            return .object(activity.objectID)
        }
        if let post = known.post(uri: activity.objectID) {
            guard post.isRemote, person.map({ $0.name == post.author }) ?? true || isForwarded else { return .nothing }
            return isForwarded ? .object(activity.objectID) : .apply(.delete(uri: activity.objectID))
        }
        // The deletion may have arrived before the post, so remember it.
        return isKnown && !isForwarded ? .apply(.delete(uri: activity.objectID)) : .nothing
    }
}

extension KnownPost {
    /// Whether the author is a remote actor.
    var isRemote: Bool { author.contains("@") }
}

extension Note {
    /// The types of objects that are shown as posts.
    static let types: Set = [
        "Note", "Question", "Article", "Page", "Document", "Image", "Audio", "Video", "Event",
    ]
    /// Whether everybody may read the note. A note that is fetched rather than delivered must be public or unlisted.
    package var isForAll: Bool { audience == .public || audience == .unlisted }
}
