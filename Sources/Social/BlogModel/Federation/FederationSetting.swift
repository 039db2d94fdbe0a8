import Federation
import RecordCoding
import TupleSpace

/// Whether this site federates, and under which address: `("federation", map)` in the settings. There is no tuple until an admin turns it on.
///
/// The tuple's id tells since when.
@usableFromInline package struct FederationSetting: Equatable, Sendable {
    @usableFromInline package enum State: String, Sendable {
        case on
        /// Nothing new is sent or received. Remote followers get a `Reject`, and can still fetch the key that proves
        /// it.
        case off
    }

    package var state: State
    /// The site's address, such as `https://blog.example`. It can never change, because other instances know local
    /// users by it.
    package var address: String
    /// The domain in the handles of local users, if it is not the host of the address. It can never change, either.
    package var accountDomain: String?
    /// The cluster that is the real site. Nil until a server has added its own, after an admin turned federation on. A restored copy has another
    /// cluster, and sends nothing until an admin turns federation on there, too.
    package var cluster: String?
    /// Whether only hosts with a rule that allows them may federate with this site.
    package var isOnlyForAllowed = false
    /// Whether other instances must sign requests for documents, so that blocked ones get none. Mastodon calls this
    /// authorized fetch. If only allowed instances may federate, this is always so: otherwise, all others could still
    /// read everything.
    package var needsSignatures: Bool {
        get { wantsSignatures || isOnlyForAllowed }
        set { wantsSignatures = newValue }
    }
    private var wantsSignatures = false
    /// Whether everybody may know which instances are blocked or limited.
    package var publishesRules = false

    package var site: SiteAddress? { SiteAddress(address, accountDomain: accountDomain) }

    static let layout = RecordLayout<MapColumn>(
        "federation", in: BlogSpaces.settings, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .custom("backup, with the stricter choices of the latest state"))
    package static let template = layout.template(last: .map)

    package init(_ state: State, at address: String, cluster: String? = nil) {
        self.state = state
        self.address = address
        self.cluster = cluster
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let entries = row[.map].entries,
            let state = entries["state"]?.text.flatMap(State.init), let address = entries["address"]?.text
        else { return nil }
        self.init(state, at: address, cluster: entries["cluster"]?.text)
        isOnlyForAllowed = entries["allowed"] == .bool(true)
        wantsSignatures = entries["signed"] == .bool(true)
        publishesRules = entries["published"] == .bool(true)
        accountDomain = entries["domain"]?.text
    }

    /// This setting, with the other one's choice wherever that lets fewer instances in, or tells less.
    package func narrowed(by other: FederationSetting) -> FederationSetting {
        var narrowed = self
        narrowed.isOnlyForAllowed = isOnlyForAllowed || other.isOnlyForAllowed
        narrowed.wantsSignatures = wantsSignatures || other.wantsSignatures
        narrowed.publishesRules = publishesRules && other.publishesRules
        return narrowed
    }

    /// Whether this setting came into a cluster with the data of another one.
    package func isCopy(in own: String) -> Bool { cluster.map { $0 != own } ?? false }

    package var fields: [Value] {
        Self.layout.fields(
            map: .map([
                "state": .string(state.rawValue), "address": .string(address), "cluster": cluster.map { .string($0) },
                "allowed": isOnlyForAllowed ? .bool(true) : nil, "signed": wantsSignatures ? .bool(true) : nil,
                "published": publishesRules ? .bool(true) : nil, "domain": accountDomain.map { .string($0) },
            ]))
    }

    /// The setting gets a new tuple, because the tuple's id tells since when it holds.
    package static func steps(to new: FederationSetting, by name: AccountName) -> [Transaction.Step] {
        [
            .takeIfAny(space: BlogSpaces.settings, .init(template)),
            .write(new.fields, to: BlogSpaces.settings),
            .auditEntry("federation", name, new.address, new.state.rawValue),
        ]
    }
}

/// How other instances would reach this server.
package struct FederationEndpoint: Equatable, Sendable {
    /// The address that the operator configured, such as `https://blog.example`; nil if there is none.
    package var address: String?
    /// The id of the server's cluster.
    package var cluster: String

    package init(address: String?, cluster: String) {
        self.address = address
        self.cluster = cluster
    }
}

/// A reason why a server does not federate. `FederationAdmin.sentence(for:)` has the words for people.
package enum FederationProblem: Equatable, Sendable {
    case noAccounts
    /// No server has a public address.
    case noAddress
    /// The public address does not begin with `https://`.
    case notSecure(String)
    /// The servers have different public addresses, or another one than the site had when federation was turned on.
    case otherAddress(String, expected: String)
    /// WebFinger at the account domain does not lead to the site's address. The servers still send and receive.
    case noRedirect(from: String, to: String)
    /// Programs already use this space.
    case spaceInUse(String)
    /// This is a restored copy, and no admin has said that it is the real site.
    case copy
    /// This server does not know yet whether federation is on.
    case starting
}

/// The state of federation on one server.
package enum FederationState: Equatable, Sendable {
    /// Federation was never turned on, or was turned off long ago. No documents are served.
    case off
    case on(SiteAddress)
    /// Federation was turned off within the last week. Remote followers get a `Reject`, and profiles are still served.
    case ending(SiteAddress)
    /// Other instances must try again later.
    case paused(FederationProblem)
}

/// The overview that admins see on the page and with `starling admin federation`.
package struct FederationOverview: Sendable {
    package var setting: FederationSetting?
    /// The address by which other instances know this one, or would know it; empty if there is none.
    package var address = ""
    /// Everything that must be solved first. While federation is on, these keep a server from sending.
    package var problems: [FederationProblem] = []
    /// The number of follows of local users by remote actors.
    package var followers = 0
    /// The recent activities that some instance has not received yet.
    package var waiting = 0
    /// The activities that an instance refused for now. They are retried one by one.
    package var late = 0
    /// The unreachable instances, the one with the longest outage first.
    package var silent: [HostRecord] = []
    /// The instances that may still trust a replaced key of this site, by name.
    package var oldKey: [KeyHandover] = []
    /// The refusals of the last week, the latest first.
    package var refused: [RefusalRecord] = []
    /// The number of rules for other instances and remote actors.
    package var rules = 0

    /// Whether federation is on, but waits until an admin says that this restored copy is the real site.
    package var isPaused: Bool { problems.contains(.copy) }

    package init() {}
}
