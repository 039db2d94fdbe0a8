import TupleJSON

/// The checks that need no fetch.
extension InboxRequest {
    /// Takes the place of `begin` while the site does not federate. Other instances never repeat an activity after 404.
    package mutating func beginWhileOff(_ known: some KnownState) -> Step {
        guard let signature = request.signature, signature.problem(with: request, date: date, now: now / 1_000) == nil,
            let activity = Documents.parse(request.body).flatMap({ IncomingActivity($0) }),
            let owner = known.person(keyID: signature.keyID)
        else { return .answer(404) }
        (self.signature, self.activity) = (signature, activity)
        return effect(of: activity, provenBy: owner, known).flatMap { end($0, by: owner) } ?? .answer(404)
    }

    package mutating func begin(_ known: some KnownState) -> Step {
        isCurrent = isUncertain
        (isUncertain, unappliedDigest) = (false, nil)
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
            if isUncertain, !isForwarded, let signer, let header = request.header(FollowerDigest.header) {
                unappliedDigest = FollowerDigest(header, of: signer).map { ($0, signer) }
            }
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
        return end(effect, by: actor) ?? .answer(403)
    }

    /// Applies an effect that only ends something; nil for any other.
    private mutating func end(_ effect: ActivityEffect, by actor: RemotePerson) -> Step? {
        guard case .apply(let kind) = effect else { return nil }
        guard case .changeProfile = kind else { return kind.onlyEnds ? apply(kind, by: actor) : nil }
        guard activity?.object["suspended"]?.isTrue == true else { return nil }
        var actor = actor
        // The end of the suspension would be refused, so the actor's next activity must cause a fetch.
        (actor.isSuspended, actor.fetched) = (true, 0)
        return apply(kind, by: actor)
    }

    /// The effect of an activity that the stored key of its actor has signed; nil for any other.
    private func effect(of activity: IncomingActivity, provenBy actor: RemotePerson, _ known: some KnownState)
        -> ActivityEffect?
    {
        guard activity.actor == actor.id, signature?.isValid(for: request, by: actor.key, host: site.host) == true,
            // The deletion of an unknown post would leave a record.
            activity.type != "Delete" || activity.objectID == actor.id || known.post(uri: activity.objectID) != nil
                || known.hasApproval(activity.objectID, by: actor.name)
        else { return nil }
        return Interpreter(site: site, known: known).effect(of: activity, by: actor, isForwarded: false)
    }
}

extension VerifiedActivity.Kind {
    /// Whether the action ends something, and shows nothing new to anybody. Such an action applies in every state.
    fileprivate var onlyEnds: Bool {
        switch self {
        case .delete, .deleteAccount, .undo, .undoByID, .reject, .block, .pin(_, isSet: false),
            .response(_, _, approval: nil):
            true
        case .follow, .refusedFollow, .post, .edit, .like, .boost, .boostNote, .changeProfile, .accept, .move, .report,
            .vote, .request, .response, .pin, .relay:
            false
        }
    }
}
