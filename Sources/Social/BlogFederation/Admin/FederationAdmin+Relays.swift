import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Federation
import Localization
import TupleSpace

/// Subscriptions to relays.
extension FederationAdmin {
    package var relays: [Relay] { index.read { $0.federation.relays.sorted { $0.inbox < $1.inbox } } }

    /// - Parameter address: the relay's inbox, or its actor.
    package func subscribe(toRelay address: String, by user: SignedInUser) async throws {
        guard user.role == .admin else { throw BlogError.needs(.admin) }
        guard case .on(let site) = await federation.state(), let finder = federation.memory.finder else {
            throw BlogError(.invalid, "Turn federation on first.")
        }
        let address = address.trimmed
        var actor: RemotePerson?
        if !address.hasSuffix("/inbox"), let relayAddress = RemoteAddress(address, at: site),
            case .person(let name) = await finder.find(relayAddress)
        {
            actor = federation.person(name)
        }
        guard actor != nil || address.hasSuffix("/inbox"),
            let relay = Relay(
                inbox: actor?.inbox ?? address, actor: actor?.id, number: clock.now.milliseconds, at: site),
            !site.owns(relay.host), !federation.isBlocked(host: relay.host)
        else {
            throw BlogError(
                .invalid, "Enter the address of a relay that is not blocked, such as https://relay.example/inbox.")
        }
        guard relays.count(where: { $0.inbox != relay.inbox }) < FederationLimits.relays else {
            throw BlogError(.tooMany, "A site can subscribe to at most \(FederationLimits.relays) relays.")
        }
        // The relay may accept before it responds, so the subscription is stored first.
        let former = relays.first { $0.inbox == relay.inbox }
        try await replace(former ?? relay, with: relay, by: user)
        guard await finder.send(relay.subscription(at: site), to: relay.inbox) else {
            try await replace(relay, with: former, by: user)
            throw BlogError(.invalid, "\(relay.host) did not take the request. Check the address, and try again.")
        }
    }

    /// If the relay does not hear of it, this site ignores its activities.
    /// - Parameter address: the relay's inbox, or its host.
    package func unsubscribe(fromRelayAt address: String, by user: SignedInUser) async throws {
        guard let relay = relays.first(where: { [$0.inbox, $0.host].contains(address) }) else {
            throw BlogError.noRecord
        }
        try await replace(relay, with: nil, by: user)
        if case .on(let site) = await federation.state() {
            _ = await federation.memory.finder?.send(relay.cancellation(at: site), to: relay.inbox)
        }
    }

    private func replace(_ relay: Relay, with new: Relay?, by user: SignedInUser) async throws {
        var transaction = try BlogTransaction(
            for: user, atLeast: .admin, [.takeIfAny(space: BlogSpaces.settings, .init(relay.template))])
        if let new { transaction.add(.write(new.fields, to: BlogSpaces.settings)) }
        try await database.commit(transaction)
    }
}

extension InboxService {
    /// - Returns: false if nothing must be stored.
    func record(_ event: RelayEvent, of actor: RemotePerson, _ transaction: inout BlogTransaction) -> Bool {
        guard case .responded(let follow, let isAccepted) = event,
            let old = federation.relay(at: actor.host, signer: actor.id, follow: follow)
        else {
            return federation.person(id: actor.id) == nil
        }
        var relay = old
        relay.state = isAccepted ? .accepted : .rejected
        relay.actor = actor.id
        transaction.replace(Template(exactly: old.fields), in: BlogSpaces.settings, with: relay.fields)
        return true
    }
}
