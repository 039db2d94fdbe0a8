import Federation
import Microblog
import OutgoingHTTP
import TupleSpace
import WebBasics

/// Makes one signed request to an inbox, when its host has a free connection.
struct InboxClient: Sendable {
    let microblog: Microblog
    let site: SiteAddress
    let http: OutgoingHTTP
    let turns: HostTurns

    func send(_ document: [UInt8], to inbox: OutgoingURL, _ signer: RequestSigner, _ followers: FollowerDigest? = nil)
        async -> DeliveryOutcome
    {
        await turns.run(inbox.host) { () -> (result: DeliveryOutcome, hasAnswered: Bool?) in
            let headers = [
                (name: "Content-Type", value: Documents.mediaType), ("Accept", Documents.mediaType),
                ("User-Agent", site.agent),
            ]
            let request = OutgoingRequest(
                "POST", inbox, headers: headers + signer.headers("POST", inbox, body: document, followers: followers),
                body: document)
            let reply: OutgoingReply
            do throws(OutgoingFailure) {
                reply = try await http.send(request)
            } catch {
                // The admins' page lists instances that are down. A broken proxy would look like all of them.
                if OutgoingProxy.ofProcess != nil { microblog.log.record(error, failingTo: "deliver an activity") }
                return (.silence, false)
            }
            return (.answered(status: reply.status, pause: pause(after: reply)), true)
        } ?? .silence
    }

    /// The milliseconds for which an instance asks to be left alone, or 0.
    private func pause(after reply: OutgoingReply) -> UInt64 {
        let now = microblog.clock.now
        let wanted = Timestamp.pause(retryAfter: reply.header("Retry-After"), now: now.seconds)
        // GoToSocial sends only this header, with a time in UTC. Its fraction of a second is rounded up.
        if wanted == .zero, reply.status == 429, let reset = reply.header("X-RateLimit-Reset"),
            let end = Timestamp.milliseconds(iso8601: "\(reset.prefix(19))Z"), end + 1_000 > now.milliseconds
        {
            return end + 1_000 - now.milliseconds
        }
        return UInt64(min(wanted, .milliseconds(FederationLimits.longestPause)) / .milliseconds(1))
    }
}
