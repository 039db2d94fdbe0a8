import BlogIndexing
import BlogModel
import BlogStore

/// Facts about this site and other instances that apps show.
extension FederationService {
    /// The hosts of the known remote actors, in no order; none while federation is off.
    package var peers: [String] {
        index.read { state in
            state.federation.isOn
                ? state.federation.actors.inboxes.hosts.filter { !state.federation.rules.blocks($0) } : []
        }
    }

    package var peerCount: Int { index.read { $0.federation.isOn ? $0.federation.actors.inboxes.hosts.count : 0 } }

    /// The account to which somebody has moved, if this server knows it.
    package func successor(of account: Account) -> Account? {
        index.read { state in state.moves.successor(of: account.name).flatMap(state.account) }
    }
}
