import BlogText
import TupleJSON

/// Fetches the key and the profile of the signer.
extension InboxRequest {
    mutating func resume(signer: ActorResolver, _ result: FetchResult, _ known: some KnownState) -> Step {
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
    mutating func verified(_ signer: RemotePerson, _ known: some KnownState) -> Step {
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

    private mutating func changeProfile(
        of person: RemotePerson, to document: JSON, _ known: some KnownState
    ) -> Step {
        let user = document["preferredUsername"]?.string?.lowercased()
        guard let user, Handle(person.handle)?.user.lowercased() == user,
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

    mutating func resume(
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
}
