import Sodium
import TupleJSON

/// Handles one request to an inbox, from its signature to the response. It holds no socket and no state of the site, so
/// the caller does what `Step` says.
///
///     var inbox = InboxRequest(request, at: site, date: date, now: now)
///     var step = inbox.begin(known)
///     while case .fetch(let fetch) = step { step = inbox.resume(await client.get(fetch), known) }
///
/// Nothing is fetched for a request that will be refused anyway.
package struct InboxRequest: Sendable {
    package enum Step: Sendable {
        /// Fetch this, and call `resume`. There are at most `FederationLimits.fetchesPerActivity` of these.
        case fetch(Fetch)
        /// Apply this, then respond with 202. If it cannot be applied in time, respond with 503.
        case apply(VerifiedActivity)
        /// Respond with this status. Nothing has to be done.
        case answer(Int)
    }

    /// The purpose of the running fetch.
    private enum Stage {
        /// The key of the person who signed.
        case signer(ActorResolver)
        /// The profile of a person who has proved to be the signer. If it cannot be fetched, the old one is still good.
        case profile(ActorResolver, of: RemotePerson, VerifiedActivity.Kind)
        /// A note about which the activity proves nothing.
        case object(String)
        /// The author of such a note.
        case author(ActorResolver, Note)
        /// An actor whose update or deletion somebody else has forwarded.
        case claimed(ActorResolver, RemotePerson)
        /// The new account of a person.
        case successor(ActorResolver, of: RemotePerson)
        case done
    }

    private let request: SignedRequest
    private let site: SiteAddress
    private let date: UInt64?
    private let now: UInt64
    private var signature: (any HTTPSignature)?
    private var activity: IncomingActivity?
    private var isForwarded = false
    /// Whether `begin` was called for the second time.
    private var isCurrent = false
    /// The person who has proved to be the signer.
    private var signer: RemotePerson?
    private var stage = Stage.done
    private var fetches = 0
    /// The digest of an activity that is tried again without its request.
    private var storedDigest: [UInt8]?
    /// The signer, if fetched anew because the stored key did not fit. Pass this to `remember` whatever the response
    /// is: otherwise, each forged request would cause a fetch.
    package private(set) var refreshed: RemotePerson?
    /// Whether `begin` found that the activity has no effect, although it comes from a known actor or responds to a
    /// follow. Another server of the cluster may know more by now, such as a follow that was accepted a moment ago.
    /// Wait until this server has caught up, and call `begin` once more.
    package private(set) var isUncertain = false

    /// - Parameters:
    ///   - date: the header `Date` in seconds since 1970; nil if it is missing or cannot be read.
    ///   - now: milliseconds since 1970.
    package init(_ request: SignedRequest, at site: SiteAddress, date: UInt64?, now: UInt64) {
        self.request = request
        self.site = site
        self.date = date
        self.now = now
    }

    // MARK: - Retries

    /// The record from which any server can try again; nil unless the pending fetch checks a forwarded activity or a boost.
    package var deferred: DeferredActivity? {
        let object: String? =
            switch stage {
            case .object(let id): id
            case .author(_, let note): note.id
            case .claimed(_, let person): person.id
            case .signer, .profile, .successor, .done: nil
            }
        guard let object, let activity, let signer else { return nil }
        var deferred = DeferredActivity(digest: digest, signer: signer.id, object: object, tried: now)
        deferred.type = activity.type
        deferred.id = activity.id
        deferred.actor = activity.actor
        deferred.isClosed = activity.isClosed
        deferred.version = activity.version
        return deferred
    }

    /// Takes the place of `init` and `begin` for an activity whose signature was verified before.
    package static func retry(_ deferred: DeferredActivity, at site: SiteAddress, now: UInt64, _ known: some KnownState)
        -> (request: InboxRequest, step: Step)
    {
        var inbox = InboxRequest(SignedRequest("POST", "", headers: []), at: site, date: nil, now: now)
        inbox.activity = IncomingActivity(deferred)
        inbox.storedDigest = deferred.digest
        inbox.signer = known.person(id: deferred.signer)
        let step = inbox.check(deferred.object, known)
        return (inbox, step)
    }

    // MARK: - Before any fetch

    /// Takes the place of `begin` while the site does not federate. Other instances never repeat an activity after 404.
    package mutating func beginWhileOff(_ known: some KnownState) -> Step {
        guard let signature = request.signature, signature.problem(with: request, date: date, now: now / 1_000) == nil,
            let activity = Documents.parse(request.body).flatMap({ IncomingActivity($0) }),
            let owner = known.person(keyID: signature.keyID)
        else { return .answer(404) }
        (self.signature, self.activity) = (signature, activity)
        guard case .apply(let kind)? = effect(of: activity, provenBy: owner, known), kind.onlyEnds else {
            return .answer(404)
        }
        return apply(kind, by: owner)
    }

    package mutating func begin(_ known: some KnownState) -> Step {
        isCurrent = isUncertain
        isUncertain = false
        guard let signature = request.signature,
            signature.problem(with: request, date: date, now: now / 1_000) == nil
        else { return .answer(401) }
        guard var activity = Documents.parse(request.body).flatMap({ IncomingActivity($0) }) else {
            return .answer(400)
        }
        let hosts = [signature.keyID, activity.actor].map { RemotePerson.host(of: $0) }
        guard RemoteURL.isValid(signature.keyID) else { return .answer(401) }
        (self.signature, self.activity) = (signature, activity)
        let owner = known.person(keyID: signature.keyID)
        if let owner, known.refuses(owner) { return begin(activity, byBlocked: owner, known) }
        // No other instance can speak for local users.
        guard !hosts.contains(where: { site.owns($0) || known.isBlocked(host: $0) }) else { return .answer(403) }
        if owner != nil, let inner = activity.announced, ["Update", "Delete"].contains(inner.type),
            known.allows(inner.actor)
        {
            // A group forwards the edits and deletions of its members in this way.
            activity = inner
            self.activity = inner
        }
        isForwarded = owner.map { $0.id != activity.actor } ?? (hosts[0] != hosts[1])
        let signer = owner ?? (isForwarded ? nil : known.person(id: activity.actor))
        if let signer, known.refuses(signer) { return .answer(403) }
        let relay = known.relay(
            at: hosts[0], signer: signer?.id ?? (isForwarded ? nil : activity.actor), follow: activity.objectID)
        let interpreter = Interpreter(site: site, known: known, isCurrent: isCurrent, now: now, relay: relay)
        let person = isForwarded ? known.person(id: activity.actor) : signer
        if case .nothing = interpreter.effect(of: activity, by: person, isForwarded: isForwarded) {
            // Another server of the cluster may have stored the actor who accepts or rejects the follow a moment ago.
            isUncertain =
                signer.map { signature.isValid(for: request, by: $0.key, host: site.host) }
                ?? (!isForwarded && interpreter.isAnswerToFollow(activity))
            return .answer(202)
        }
        guard let signer else {
            // An unknown actor who forwards the activities of others could make this server fetch anything.
            guard let id = isForwarded ? relay?.actor : activity.actor else { return .answer(202) }
            return search(ActorResolver(id: id, keyID: signature.keyID, now: now), known) { .signer($0) }
        }
        if signature.isValid(for: request, by: signer.key, host: site.host) { return verified(signer, known) }
        // The person may have a new key.
        guard signer.fetched + FederationLimits.keyMilliseconds <= now else { return .answer(401) }
        return search(ActorResolver(refreshing: signer, now: now), known) { .signer($0) }
    }

    /// A blocked actor can still end things. Otherwise, deleted posts and ended follows would return when the block is
    /// lifted. And a suspension follows an actor who moves.
    private mutating func begin(_ activity: IncomingActivity, byBlocked actor: RemotePerson, _ known: some KnownState)
        -> Step
    {
        guard let effect = effect(of: activity, provenBy: actor, known) else { return .answer(403) }
        if case .successor(let id) = effect, !known.isBlocked(host: actor.host) {
            return search(ActorResolver(id: id, now: now), known) { .successor($0, of: actor) }
        }
        guard case .apply(let kind) = effect, kind.onlyEnds else { return .answer(403) }
        return apply(kind, by: actor)
    }

    /// The effect of an activity that the stored key of its actor has signed; nil for any other.
    private func effect(of activity: IncomingActivity, provenBy actor: RemotePerson, _ known: some KnownState)
        -> ActivityEffect?
    {
        guard activity.actor == actor.id, signature?.isValid(for: request, by: actor.key, host: site.host) == true,
            // The deletion of an unknown post would leave a record.
            activity.type != "Delete" || activity.objectID == actor.id || known.post(uri: activity.objectID) != nil
        else { return nil }
        return Interpreter(site: site, known: known).effect(of: activity, by: actor, isForwarded: false)
    }

    /// Whether the pending fetch checks a deletion or an edit. A copy from some seconds ago would deny it.
    package var needsFreshCopy: Bool {
        switch stage {
        case .object, .claimed: ["Delete", "Update"].contains(activity?.type)
        case .signer, .profile, .author, .successor, .done: false
        }
    }

    /// Whether the signature is verified, and the pending fetch is for a post or its author on another instance than
    /// the sender's. Then the sender must not be made to wait or retry.
    package func isOfThirdInstance(_ fetch: Fetch) -> Bool {
        switch stage {
        case .object, .author, .claimed: RemotePerson.host(of: fetch.url) != signer?.host
        case .signer, .profile, .successor, .done: false
        }
    }

    private mutating func search(
        _ search: ActorResolver, _ known: some KnownState, _ stage: (ActorResolver) -> Stage
    ) -> Step {
        var search = search
        let step = search.begin()
        self.stage = stage(search)
        guard case .fetch(let wanted) = step else { return finish(.answer(401)) }
        return fetch(wanted, known)
    }

    private mutating func fetch(_ wanted: Fetch, _ known: some KnownState) -> Step {
        guard known.allows(wanted.url) else { return finish(.answer(202)) }
        // If the signer was just refreshed, a retry of the delivery needs fewer fetches, so ask for one.
        guard fetches < FederationLimits.fetchesPerActivity else {
            return finish(.answer(refreshed == nil ? 202 : 503))
        }
        fetches += 1
        return .fetch(wanted)
    }

    private mutating func finish(_ step: Step) -> Step {
        stage = .done
        return step
    }

    // MARK: - After a fetch

    package mutating func resume(_ result: FetchResult, _ known: some KnownState) -> Step {
        switch stage {
        case .signer(let search): return resume(signer: search, result, known)
        case .profile(let search, let person, let kind): return resume(profile: search, of: person, kind, result, known)
        case .object(let id): return resume(object: id, result, known)
        case .author(let search, let note): return resume(author: search, of: note, result, known)
        case .claimed(let search, let person): return resume(claimed: search, about: person, result, known)
        case .successor(let search, let person): return resume(successor: search, of: person, result, known)
        case .done: return .answer(503)
        }
    }

    private mutating func resume(signer: ActorResolver, _ result: FetchResult, _ known: some KnownState) -> Step {
        var search = signer
        let step = search.resume(result)
        stage = .signer(search)
        if let candidate = search.candidate {
            // Check the key before anything else is fetched.
            guard candidate.id == activity?.actor || isForwarded,
                signature?.isValid(for: request, by: candidate.key, host: site.host) == true
            else {
                if case .found(let person) = step, known.person(id: person.id) != nil { refreshed = person }
                return finish(.answer(401))
            }
        }
        switch step {
        case .fetch(let wanted): return fetch(wanted, known)
        case .found(let person):
            if known.person(id: person.id) != nil { refreshed = person }
            let next = verified(known.identify(person), known)
            // Applying the activity stores the actor, too.
            if case .apply = next { refreshed = nil }
            return next
        case .silence: return finish(.answer(503))
        case .nobody where search.isGone:
            // The key of a deleted account is gone, too. Its instance has just confirmed the deletion.
            guard let activity, activity.objectID == activity.actor, activity.type == "Delete",
                let person = known.person(id: activity.actor)
            else { return finish(.answer(202)) }
            return apply(.deleteAccount, by: person)
        case .nobody: return finish(.answer(search.candidate == nil ? 401 : 403))
        }
    }

    /// Goes on after the signature has proved who sent the request.
    private mutating func verified(_ signer: RemotePerson, _ known: some KnownState) -> Step {
        guard let activity, !known.refuses(signer) else { return finish(.answer(403)) }
        self.signer = signer
        let interpreter = Interpreter(
            site: site, known: known, isCurrent: isCurrent, now: now,
            relay: known.relay(at: signer.host, signer: signer.id, follow: activity.objectID))
        let person = isForwarded ? known.person(id: activity.actor) : signer
        switch interpreter.effect(of: activity, by: person, isForwarded: isForwarded) {
        case .nothing: return finish(.answer(202))
        case .object(let id): return check(id, known)
        case .successor(let id):
            // Even if the new account is known, it may have named the old one only now.
            let new = known.person(id: id).map { ActorResolver(refreshing: $0, now: now) }
            return search(new ?? ActorResolver(id: id, now: now), known) { .successor($0, of: signer) }
        case .apply(.changeProfile): return changeProfile(of: signer, to: activity.object, known)
        case .apply(.move(to: .local(let name))): return move(signer, to: .local(name), site.person(name))
        case .apply(let kind):
            guard kind.isShown, signer.fetched + FederationLimits.profileMilliseconds <= now else {
                return apply(kind, by: signer)
            }
            return search(ActorResolver(refreshing: signer, now: now), known) { .profile($0, of: signer, kind) }
        }
    }

    private var digest: [UInt8] {
        // Without an id, two activities can have the same body. Their signatures differ, because they cover the time.
        storedDigest ?? SHA256.hash(activity?.id == "" ? request.body + (signature?.signature ?? []) : request.body)
    }

    private mutating func apply(_ kind: VerifiedActivity.Kind, by person: RemotePerson) -> Step {
        var verified = VerifiedActivity(kind, by: person, id: activity?.id ?? "", digest: digest)
        verified.isClosed = activity?.isClosed ?? false
        if let activity, !isForwarded, activity.actor == signer?.id, person.id == activity.actor {
            verified.followers = request.header(FollowerDigest.header).flatMap { FollowerDigest($0, of: person) }
            // A fetch shows that the activity does not prove its content.
            if case .object = stage {
            } else if activity.hasSignature, request.body.count <= FederationLimits.forwardBytes {
                verified.signedBody = String(validating: request.body, as: UTF8.self)
            }
        }
        return finish(.apply(verified))
    }

    private mutating func changeProfile(
        of person: RemotePerson, to document: JSON, _ known: some KnownState
    ) -> Step {
        let user = document["preferredUsername"]?.string?.lowercased()
        guard let user, FullName(person.handle)?.user.lowercased() == user,
            var changed = RemotePerson(document, name: person.handle, fetched: now), changed.id == person.id
        else {
            return search(ActorResolver(refreshing: person, now: now), known) {
                .profile($0, of: person, .changeProfile)
            }
        }
        // An activity need not repeat the key. Without it, nothing that the person does could be checked.
        if changed.key.isEmpty {
            changed.keyID = person.keyID
            changed.key = person.key
        }
        return apply(.changeProfile, by: changed)
    }

    private mutating func resume(
        profile: ActorResolver, of person: RemotePerson, _ kind: VerifiedActivity.Kind, _ result: FetchResult,
        _ known: some KnownState
    ) -> Step {
        var search = profile
        switch search.resume(result) {
        case .fetch(let wanted) where fetches < FederationLimits.fetchesPerActivity:
            stage = .profile(search, of: person, kind)
            return fetch(wanted, known)
        case .found(let changed):
            return known.refuses(changed) ? finish(.answer(403)) : apply(kind, by: changed)
        case .fetch, .nobody, .silence:
            if case .changeProfile = kind { return finish(.answer(202)) }
            return apply(kind, by: person)
        }
    }

    // MARK: - Claims, which are checked at their origin

    /// The response while an origin does not show what an activity claims. Its cache may have an older copy, so the check is repeated later.
    private static let unconfirmed = Step.answer(503)

    /// - Parameter id: that of a post, or of the activity's actor.
    private mutating func check(_ id: String, _ known: some KnownState) -> Step {
        guard id == activity?.actor, ["Delete", "Update"].contains(activity?.type) else {
            stage = .object(id)
            return fetch(Fetch(.document, id), known)
        }
        guard let person = known.person(id: id) else { return finish(.answer(202)) }
        return search(ActorResolver(refreshing: person, now: now), known) { .claimed($0, person) }
    }

    private mutating func resume(
        claimed: ActorResolver, about person: RemotePerson, _ result: FetchResult, _ known: some KnownState
    ) -> Step {
        var search = claimed
        switch search.resume(result) {
        case .fetch(let wanted):
            stage = .claimed(search, person)
            return fetch(wanted, known)
        case .found(let current):
            guard activity?.type == "Update", activity?.version ?? current.version == current.version else {
                return finish(Self.unconfirmed)
            }
            return known.refuses(current) ? finish(.answer(202)) : apply(.changeProfile, by: current)
        case .nobody: return search.isGone ? apply(.deleteAccount, by: person) : finish(.answer(202))
        case .silence: return finish(.answer(503))
        }
    }

    private mutating func resume(object id: String, _ result: FetchResult, _ known: some KnownState) -> Step {
        guard let activity else { return finish(.answer(202)) }
        switch result {
        case .silence: return finish(.answer(503))
        // Mastodon responds so for a deleted post, but also for one that this site may not fetch.
        case .notFound where activity.type == "Delete" && known.post(uri: id)?.isForAll != false:
            return deleted(id, known)
        case .missing, .notFound, .page: return finish(.answer(202))
        case .gone: return deleted(id, known)
        case .found(let document, _) where document.types.contains("Tombstone"): return deleted(id, known)
        case .found(let document, let url):
            // The note must come from the host in its id. Many instances redirect to any address that a stranger puts
            // into a URL.
            guard activity.type != "Delete" else { return finish(Self.unconfirmed) }
            guard document["id"]?.string == id, RemoteURL.areOfOneHost(url, id),
                !Note.types.isDisjoint(with: document.types),
                let note = Note(in: .object([JSON.Member("object", document)])),
                RemoteURL.areOfOneHost(note.author, id), activity.type != "Announce" || note.isForAll
            else { return finish(.answer(202)) }
            guard note.updated ?? 0 >= activity.version ?? 0 else { return finish(Self.unconfirmed) }
            guard let author = note.author == signer?.id ? signer : known.person(id: note.author) else {
                return search(ActorResolver(id: note.author, now: now), known) { .author($0, note) }
            }
            return apply(note, by: author, known)
        }
    }

    /// Deletes a post that is gone at its own instance.
    private mutating func deleted(_ id: String, _ known: some KnownState) -> Step {
        guard let activity, let person = known.person(id: activity.actor),
            person.name == known.post(uri: id)?.author || known.hasApproval(id, by: person.name)
        else { return finish(.answer(202)) }
        return apply(.delete(uri: id), by: person)
    }

    private mutating func resume(
        author: ActorResolver, of note: Note, _ result: FetchResult, _ known: some KnownState
    ) -> Step {
        var search = author
        switch search.resume(result) {
        case .fetch(let wanted):
            stage = .author(search, note)
            return fetch(wanted, known)
        case .found(let person): return apply(note, by: known.identify(person), known)
        case .silence: return finish(.answer(503))
        case .nobody: return finish(.answer(202))
        }
    }

    private mutating func apply(_ note: Note, by author: RemotePerson, _ known: some KnownState) -> Step {
        guard !known.refuses(author), let activity else { return finish(.answer(202)) }
        if activity.type == "Announce" {
            // This may be a retry, long after the signer was read.
            guard let signer, let stored = known.person(id: signer.id), !known.refuses(stored) else {
                return finish(.answer(202))
            }
            let booster = stored.fetched > signer.fetched ? stored : signer
            return note.isEmpty ? finish(.answer(202)) : apply(.boostNote(FetchedNote(note, by: author)), by: booster)
        }
        let interpreter = Interpreter(site: site, known: known, isCurrent: isCurrent, now: now)
        guard let kind = interpreter.kind(of: note, in: activity, by: author) else { return finish(.answer(202)) }
        return apply(kind, by: author)
    }

    // MARK: - Moving

    private mutating func move(_ person: RemotePerson, to successor: Successor, _ id: String) -> Step {
        var person = person
        person.successor = id
        return apply(.move(to: successor), by: person)
    }

    private mutating func resume(
        successor: ActorResolver, of person: RemotePerson, _ result: FetchResult, _ known: some KnownState
    ) -> Step {
        var search = successor
        let step = search.resume(result)
        // Otherwise, anybody could send their followers to somebody who does not want them.
        if let new = search.candidate, !new.aliases.contains(person.id) { return finish(.answer(202)) }
        switch step {
        case .fetch(let wanted):
            stage = .successor(search, of: person)
            return fetch(wanted, known)
        case .found(let new):
            return known.refuses(new) ? finish(.answer(202)) : move(person, to: .remote(new), new.id)
        case .silence: return finish(.answer(503))
        case .nobody: return finish(.answer(202))
        }
    }
}

extension VerifiedActivity.Kind {
    /// Whether the action shows the actor to local users, so that the profile should be up to date.
    fileprivate var isShown: Bool {
        switch self {
        case .follow, .post, .like, .boost, .boostNote: true
        case .edit, .delete, .block, .changeProfile, .deleteAccount, .undo, .undoByID, .accept, .reject, .move, .report,
            .vote, .request, .response, .pin, .relay, .refusedFollow:
            false
        }
    }

    /// Whether the action ends something, and shows nothing new to anybody. Such an action applies in every state.
    fileprivate var onlyEnds: Bool {
        switch self {
        case .delete, .deleteAccount, .undo, .undoByID, .reject, .block, .pin(_, isSet: false): true
        case .follow, .refusedFollow, .post, .edit, .like, .boost, .boostNote, .changeProfile, .accept, .move, .report,
            .vote, .request, .response, .pin, .relay:
            false
        }
    }
}
