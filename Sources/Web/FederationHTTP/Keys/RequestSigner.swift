import Federation
import Microblog
import OutgoingHTTP
import TupleSpace
import WebBasics

/// Signs one actor's requests to other instances.
struct RequestSigner: Sendable {
    /// The actor's ActivityPub id.
    let actor: String
    let ring: KeyRing
    private var key: SigningKey
    private let microblog: Microblog

    /// - Returns: nil before a server has made the key.
    init?(_ microblog: Microblog, _ actor: String) async throws {
        guard let ring = try await microblog.federationKeys.ring() else { return nil }
        self.init(microblog, actor, ring)
    }

    init(_ microblog: Microblog, _ actor: String, _ ring: KeyRing) {
        self.microblog = microblog
        self.actor = actor
        self.ring = ring
        key = ring.current
    }

    /// The same actor with each replaced key, the newest first.
    var former: [RequestSigner] {
        ring.former.map { key in
            var signer = self
            signer.key = key
            return signer
        }
    }

    /// The headers `Date`, `Signature` and, if there is a body, `Digest`. The HTTP client adds `Host`, which is signed, too.
    func headers(
        _ method: String, _ url: OutgoingURL, target: String? = nil, body: [UInt8] = [],
        followers: FollowerDigest? = nil
    ) -> [(name: String, value: String)] {
        var own = [(name: "Date", value: Timestamp.http(microblog.clock.now))]
        if let followers { own.append((FollowerDigest.header, followers.field)) }
        let request = SignedRequest(
            method, target ?? url.target, headers: [(name: "Host", value: url.authority)] + own, body: body)
        return own + RequestSignature.headers(signing: request, with: key, id: SiteAddress.key(of: actor))
    }

    /// Makes a request with the current key, and after a 401 with the former ones. An instance that accepts one of those
    /// is told the new key again.
    /// - Parameter status: returns nil if there was no response.
    func withAcceptedKey<Reply>(
        of host: String, at site: SiteAddress, status: (Reply) -> Int?, _ request: (RequestSigner) async throws -> Reply
    ) async rethrows -> Reply {
        var reply = try await request(self)
        for signer in former where status(reply) == 401 {
            reply = try await request(signer)
            let handovers = microblog.keyHandovers
            guard case (200..<300)? = status(reply), let id = handovers.actor(actor, at: site) else { continue }
            await microblog.log.attempt(to: "record that an instance has an old key") {
                try await handovers.noteFormerKey(of: id, at: host, key: ring.id)
            }
        }
        guard status(reply) == 401, !former.isEmpty else { return reply }
        // The instance may have taken the current key between two of these requests.
        return try await request(self)
    }
}
