import Sodium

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
    enum Stage {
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

    let request: SignedRequest
    let site: SiteAddress
    let date: UInt64?
    let now: UInt64
    var signature: (any HTTPSignature)?
    var activity: IncomingActivity?
    var isForwarded = false
    /// Whether `begin` was called for the second time.
    var isCurrent = false
    /// The person who has proved to be the signer.
    var signer: RemotePerson?
    var stage = Stage.done
    var fetches = 0
    /// The digest of an activity that is tried again without its request.
    var storedDigest: [UInt8]?
    /// An actor who was fetched anew, such as a signer whose stored key did not fit. Pass this to `remember` whatever the response
    /// is: otherwise, each forged request would cause a fetch.
    package internal(set) var refreshed: RemotePerson?
    /// Whether `begin` found that the activity has no effect, although it comes from a known actor or responds to a
    /// follow. Another server of the cluster may know more by now, such as a follow that was accepted a moment ago.
    /// Wait until this server has caught up, and call `begin` once more.
    package internal(set) var isUncertain = false
    /// The followers that a verified activity without an effect names. The sender may count a follow that has ended here.
    package internal(set) var unappliedDigest: (digest: FollowerDigest, person: RemotePerson)?

    /// - Parameters:
    ///   - date: the header `Date` in seconds since 1970; nil if it is missing or cannot be read.
    ///   - now: milliseconds since 1970.
    package init(_ request: SignedRequest, at site: SiteAddress, date: UInt64?, now: UInt64) {
        self.request = request
        self.site = site
        self.date = date
        self.now = now
    }

    /// Whether the pending fetch checks a deletion, an edit or an approval. A copy from some seconds ago would deny it.
    package var needsFreshCopy: Bool {
        switch stage {
        case .object, .claimed: ["Delete", "Update", "Accept"].contains(activity?.type)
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

    mutating func search(
        _ search: ActorResolver, _ known: some KnownState, _ stage: (ActorResolver) -> Stage
    ) -> Step {
        var search = search
        let step = search.begin()
        self.stage = stage(search)
        guard case .fetch(let wanted) = step else { return finish(.answer(401)) }
        return fetch(wanted, known)
    }

    mutating func fetch(_ wanted: Fetch, _ known: some KnownState) -> Step {
        guard known.allows(wanted.url) else { return finish(.answer(202)) }
        // If the signer was just refreshed, a retry of the delivery needs fewer fetches, so ask for one.
        guard fetches < FederationLimits.fetchesPerActivity else {
            return finish(.answer(refreshed == nil ? 202 : 503))
        }
        fetches += 1
        return .fetch(wanted)
    }

    mutating func finish(_ step: Step) -> Step {
        stage = .done
        return step
    }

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

    var digest: [UInt8] {
        // Without an id, two activities can have the same body. Their signatures differ, because they cover the time.
        storedDigest ?? SHA256.hash(activity?.id == "" ? request.body + (signature?.signature ?? []) : request.body)
    }

    mutating func apply(_ kind: VerifiedActivity.Kind, by person: RemotePerson) -> Step {
        var verified = VerifiedActivity(kind, by: person, id: activity?.id ?? "", digest: digest)
        verified.isClosed = activity?.isClosed ?? false
        verified.approval = activity?.approval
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
}
