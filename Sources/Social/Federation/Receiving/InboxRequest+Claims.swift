import TupleJSON

/// Checks the claims of an activity at their origin, if its signature does not prove them.
extension InboxRequest {
    /// The response while an origin does not show what an activity claims. Its cache may have an older copy, so the check is repeated later.
    private static let unconfirmed = Step.answer(503)

    /// - Parameter id: that of a post, or of the activity's actor.
    mutating func check(_ id: String, _ known: some KnownState) -> Step {
        guard id == activity?.actor, ["Delete", "Update"].contains(activity?.type) else {
            stage = .object(id)
            return fetch(Fetch(.document, id), known)
        }
        guard let person = known.person(id: id) else { return finish(.answer(202)) }
        return search(ActorResolver(refreshing: person, now: now), known) { .claimed($0, person) }
    }

    mutating func resume(
        claimed: ActorResolver, about person: RemotePerson, _ result: FetchResult, _ known: some KnownState
    ) -> Step {
        var search = claimed
        switch search.resume(result) {
        case .fetch(let wanted):
            stage = .claimed(search, person)
            return fetch(wanted, known)
        case .found(let current):
            guard activity?.type == "Update", activity?.version ?? current.version == current.version else {
                // The actor may have changed again. The origin's copy wins, unless it may be older than the stored one.
                if person.fetched + FederationLimits.cacheMilliseconds <= now { refreshed = current }
                return finish(Self.unconfirmed)
            }
            return known.refuses(current) ? finish(.answer(202)) : apply(.changeProfile, by: current)
        case .nobody: return search.isGone ? apply(.deleteAccount, by: person) : finish(.answer(202))
        case .silence: return finish(.answer(503))
        }
    }

    mutating func resume(object id: String, _ result: FetchResult, _ known: some KnownState) -> Step {
        guard let activity else { return finish(.answer(202)) }
        switch result {
        case .silence: return finish(.answer(503))
        // Mastodon responds so for a deleted post, but also for one that this site may not fetch.
        case .notFound
        where activity.type == "Delete" && known.post(uri: id).map({ $0.isForAll || $0.isHidden }) != false:
            return deleted(id, known)
        // The reply's instance hides it until it has got the same `Accept`. One retry is enough: the reply may be private.
        case .missing where isFirstLookAtApprovedReply(id), .notFound where isFirstLookAtApprovedReply(id):
            return finish(Self.unconfirmed)
        case .missing, .notFound, .page: return finish(.answer(202))
        case .gone: return deleted(id, known)
        case .found(let document, _) where document.types.contains("Tombstone"): return deleted(id, known)
        case .found:
            guard activity.type != "Delete" else { return finish(Self.unconfirmed) }
            guard let note = Note(result, id: id), activity.type != "Announce" || note.isForAll
            else { return finish(.answer(202)) }
            if activity.type == "Accept" {
                guard note.isForAll, let parent = note.inReplyTo.flatMap(known.post(uri:)),
                    parent.author == signer?.name
                else { return finish(.answer(202)) }
            }
            guard note.updated ?? 0 >= activity.version ?? 0 else { return finish(Self.unconfirmed) }
            guard let author = note.author == signer?.id ? signer : known.person(id: note.author) else {
                return search(ActorResolver(id: note.author, now: now), known) { .author($0, note) }
            }
            return apply(note, by: author, known)
        }
    }

    private func isFirstLookAtApprovedReply(_ id: String) -> Bool {
        activity?.type == "Accept" && storedDigest == nil && isOfThirdInstance(Fetch(.document, id))
    }

    /// Deletes a post that is gone at its own instance.
    private mutating func deleted(_ id: String, _ known: some KnownState) -> Step {
        guard let activity, let person = known.person(id: activity.actor),
            person.name == known.post(uri: id)?.author || known.hasApproval(id, by: person.name)
        else { return finish(.answer(202)) }
        return apply(.delete(uri: id), by: person)
    }

    mutating func resume(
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
}
