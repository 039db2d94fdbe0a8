import ClusterStatus
import WebBasics

/// The zone above a name, as its own name servers have it now. A resolver would repeat old answers, and the name's own NS records.
struct ParentZone {
    private static let mostServers = 3

    let name: String
    /// The name servers to which the zone delegates the name, sorted. Empty if the name is an ordinary one of the zone.
    let delegates: [NameReport.Delegate]
    /// Whether the name has a CNAME record. The zone then need not know its addresses.
    let isAlias: Bool
    private let server: DNSServer

    /// Blocks its thread. Nil if no name server of the zone answers.
    init?(of name: String) {
        guard let (zone, hosts) = Self.zone(above: name) else { return nil }
        let servers = hosts.prefix(Self.mostServers).lazy.flatMap(Machine.lookUp).map { DNSServer(address: $0) }
        for server in servers {
            guard let response = server.ask(.nameServer, of: name) else { continue }
            (self.name, self.server) = (name, server)
            isAlias = !response.records(.alias, of: name).isEmpty
            delegates = response.records(.nameServer, of: name).compactMap(\.host).sorted().map { host in
                var addresses = response.addresses(of: host)
                if addresses.isEmpty, host.hasSuffix("." + zone) { addresses = server.addresses(of: host) ?? [] }
                return NameReport.Delegate(host, at: addresses.isEmpty ? Machine.lookUp(host) : addresses)
            }
            return
        }
        return nil
    }

    private static func zone(above name: String) -> (name: String, servers: [String])? {
        let (labels, resolvers) = (name.split(separator: "."), DNSServer.resolvers)
        for count in labels.indices.dropFirst() {
            let zone = labels.dropFirst(count).joined(separator: ".")
            var response: DNSMessage?
            for resolver in resolvers where response == nil { response = resolver.ask(.nameServer, of: zone) }
            guard let hosts = response?.records(.nameServer, of: zone).compactMap(\.host) else { return nil }
            if !hosts.isEmpty { return (zone, hosts) }
        }
        return nil
    }

    /// Asks the name servers that may be the site's own. Blocks its thread.
    func probeDelegation() -> Delegation {
        var delegation = Delegation(of: name, to: delegates)
        delegation.probes = delegation.candidates.map { DNSServer(address: $0).probe(for: name) }
        return delegation
    }

    /// The name's addresses, as a resolver without a cache finds them.
    var addresses: [IPAddress] {
        guard !delegates.isEmpty else { return server.addresses(of: name) ?? [] }
        for address in delegates.flatMap(\.addresses).prefix(Self.mostServers) {
            if let addresses = DNSServer(address: address).addresses(of: name) { return addresses }
        }
        return []
    }

    /// Whether the name gets mail, which would stop if it were delegated to the machines.
    var hasMailRecords: Bool { server.ask(.mail, of: name)?.records(.mail, of: name).isEmpty == false }
}
