import TupleJSON

/// Finds out who signed a request for a document, for sites that show their documents only to instances that they do
/// not block (authorized fetch).
///
///     var check = SignerCheck(request, at: site, date: date, now: now)
///     var step = check.begin(known)
///     while case .fetch(let fetch) = step { step = check.resume(await client.get(fetch, at: site), known) }
///
/// `A/actor`, WebFinger and NodeInfo must stay free for everybody: otherwise, two instances that check all signatures
/// would wait for each other's key.
package struct SignerCheck: Sendable {
    package enum Step: Sendable {
        /// Fetch this, and call `resume`. There are at most two of these.
        case fetch(Fetch)
        /// The request is signed by this actor. The name is empty if this instance does not know the signer: never
        /// store such an actor. Remember the signer for some time, and pass it to `init` with the next request that has
        /// the same key id.
        case signed(by: RemotePerson)
        /// Respond with this status: 401 if there is no valid signature, 403 if an admin blocks the signer, 503 if the
        /// signer's instance is unreachable.
        case answer(Int)
    }

    private static let maximumFetches = 2

    private let request: SignedRequest
    private let site: SiteAddress
    private let date: UInt64?
    private let now: UInt64
    private let remembered: RemotePerson?
    private var signature: (any HTTPSignature)?
    private var search: ActorResolver?
    private var fetches = 0

    /// - Parameters:
    ///   - date: the header `Date` in seconds since 1970; nil if it is missing or cannot be read.
    ///   - now: milliseconds since 1970.
    ///   - remembered: the signer whom an earlier check found by the same key id.
    package init(
        _ request: SignedRequest, at site: SiteAddress, date: UInt64?, now: UInt64, remembered: RemotePerson? = nil
    ) {
        self.request = request
        self.site = site
        self.date = date
        self.now = now
        self.remembered = remembered
    }

    package mutating func begin(_ known: some KnownState) -> Step {
        guard let signature = request.signature,
            signature.problem(with: request, date: date, now: now / 1_000) == nil,
            RemoteURL.isValid(signature.keyID), RemotePerson.host(of: signature.keyID) != site.host
        else { return .answer(401) }
        guard known.allows(signature.keyID) else { return .answer(403) }
        self.signature = signature
        for signer in [known.person(keyID: signature.keyID), remembered].compactMap({ $0 }) {
            if known.refuses(signer) { return .answer(403) }
            if isValid(signer) { return .signed(by: signer) }
            // The signer may have a new key. But each forged request would cause a fetch.
            if signer.fetched + FederationLimits.keyMilliseconds > now { return .answer(401) }
        }
        var search = ActorResolver(id: signature.keyID, keyID: signature.keyID, now: now)
        return go(on: search.begin(), search, known)
    }

    package mutating func resume(_ result: FetchResult, _ known: some KnownState) -> Step {
        guard var search else { return .answer(401) }
        return go(on: search.resume(result), search, known)
    }

    private func isValid(_ signer: RemotePerson) -> Bool {
        signature?.isValid(for: request, by: signer.key, host: site.host) == true
    }

    private mutating func go(on step: ActorResolver.Step, _ search: ActorResolver, _ known: some KnownState) -> Step {
        self.search = nil
        // The key is enough, so the name need not be resolved.
        if var signer = search.candidate {
            signer.name = known.person(id: signer.id)?.handle ?? ""
            guard !known.refuses(signer) else { return .answer(403) }
            return isValid(signer) ? .signed(by: signer) : .answer(401)
        }
        switch step {
        case .fetch(let wanted):
            guard fetches < Self.maximumFetches, known.allows(wanted.url) else { return .answer(401) }
            fetches += 1
            self.search = search
            return .fetch(wanted)
        case .silence: return .answer(503)
        case .found, .nobody: return .answer(401)
        }
    }
}
