import Federation
import OutgoingHTTP
import TupleJSON

/// The `Update` by which one local actor tells an instance its new key.
struct KeyUpdate: Sendable {
    enum Response: Equatable, Sendable {
        case accepted
        case refused
        /// The instance is down or busy.
        case unavailable(DeliveryOutcome)
    }

    let person: OutgoingPerson
    let signer: RequestSigner
    let client: InboxClient

    /// Signs with the former keys, until the instance accepts one. It refuses all if it has fetched the new key already.
    func announce(to inboxes: [OutgoingURL]) async -> Response {
        for signer in signer.former {
            let response = await send(to: inboxes, signer)
            if response != .refused { return response }
        }
        return .refused
    }

    /// Signs with the new key. Only this shows that the instance has it, because instances respond before they apply an activity.
    func confirm(at inboxes: [OutgoingURL]) async -> Response { await send(to: inboxes, signer) }

    private func send(to inboxes: [OutgoingURL], _ signer: RequestSigner) async -> Response {
        for inbox in inboxes {
            // Instances ignore an id that they have seen, even if they failed to apply its activity.
            let body = person.keyUpdate(number: .random(in: 0 ... .max), at: client.site).bytes
            let outcome = await client.send(body, to: inbox, signer)
            switch outcome {
            case .answered(200..<300, _): return .accepted
            case .answered(401, _): return .refused
            case .answered(408, _), .answered(429, _), .answered(502..., _), .silence: return .unavailable(outcome)
            // The inbox's owner may be gone, or block the actor.
            default: continue
            }
        }
        return .refused
    }
}
