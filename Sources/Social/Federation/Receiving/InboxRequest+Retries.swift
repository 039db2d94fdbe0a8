/// Stores a pending check, and takes it up again later.
extension InboxRequest {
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
        deferred.approval = activity.approval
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
}
