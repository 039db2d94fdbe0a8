import TestIDs
import TupleJSON
import TupleSpace

@testable import Federation

/// The state of a simulated server, read from its own copy of the tuplespace. It is `Sendable` because the simulation
/// runs in one thread.
struct GatewayState: KnownState, @unchecked Sendable {
    let gateway: FederatedGateway

    private var site: FederatedSite { gateway.site }
    var ownAddress: SiteAddress? { site.address }

    func person(id: String) -> RemotePerson? {
        let name = id.split(separator: "/").last.map(String.init) ?? ""
        return RemotePerson(id: id, name: "\(name)@\(RemotePerson.host(of: id))", inbox: "\(id)/inbox")
    }
    func person(keyID: String) -> RemotePerson? { nil }
    func mayBeLocalUser(_ name: String) -> Bool { name == site.person }
    func post(uri: String) -> KnownPost? {
        guard let found = gateway.tuples("limited", SiteTuples.post(uri)).first else { return nil }
        let author = uri.hasPrefix(site.other.address.description) ? site.other.fullName : FederatedWorld.carl.name
        return KnownPost(id: found.id, author: author, isForAll: true)
    }
    func isBlocked(host: String) -> Bool { false }
    func isBlocked(_ name: String, _ other: String) -> Bool { false }
    func mayRead(_ post: TupleID, _ name: String) -> Bool { false }
    func aliases(of name: String) -> [String] { [] }

    // MARK: - Follows

    func follow(of other: String, by name: String) -> TupleID? {
        gateway.tuples(SiteTuples.relations, SiteTuples.follow(name, other)).first?.id
    }
    func hasAsked(_ name: String, toFollow other: String) -> Bool { follow(of: other, by: name) != nil }
    /// A follow counts only after the other side has agreed.
    func isFollowed(_ name: String) -> Bool {
        let agreed = gateway.tuples(FederationSpaces.people, RemoteFollow.template(of: name, by: site.person)).first
        guard let agreed, let follow = follow(of: name, by: site.person) else { return false }
        return follow < agreed.id
    }
}
