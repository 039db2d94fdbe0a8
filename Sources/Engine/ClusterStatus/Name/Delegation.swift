import WebBasics

/// The name servers to which the parent zone delegates a name. A delegation outlasts the machines of a site with DNS failover.
package struct Delegation: Sendable {
    /// The limit for `candidates`. A cluster has at most this many machines.
    private static let mostCandidates = 9

    package let name: String
    package let delegates: [NameReport.Delegate]
    /// Only the probes of the name servers' port count.
    package var probes: [NameReport.Probe]

    package init(of name: String, to delegates: [NameReport.Delegate], probes: [NameReport.Probe] = []) {
        (self.name, self.delegates, self.probes) = (name, delegates, probes)
    }

    /// The addresses that must be probed for `isOwn`. Empty if the names of the name servers show that they are somebody else's.
    package var candidates: [IPAddress] {
        hasOwnNames ? Array(delegates.flatMap(\.addresses).prefix(Self.mostCandidates)) : []
    }

    /// Whether the name servers are present or former machines of the site. Their names do not prove it: tinydns has `a.ns.NAME`, too.
    package var isOwn: Bool { hasOwnNames && addresses(with: .other).isEmpty }

    /// The addresses at which a machine of the site still answers for the name.
    package var answering: [IPAddress] { addresses(with: .site) }

    private func addresses(with result: NameReport.Probe.Result) -> [IPAddress] {
        candidates.filter { probes.contains(.init($0, port: NameReport.nameServerPort, result)) }
    }

    // MARK: - The names of name servers

    /// The name that a server gets as a name server, such as `social-a.example.org` or, with glue, `a.ns.example.org`.
    static func host(of server: String, for name: String, withGlue: Bool) -> String {
        withGlue ? "\(server).ns.\(name)" : "\(name.prefix { $0 != "." })-\(server)\(name.drop { $0 != "." })"
    }

    private var hasOwnNames: Bool {
        let labels = name.split(separator: ".")
        return !delegates.isEmpty
            && delegates.allSatisfy { delegate in
                let first = delegate.host.prefix { $0 != "." }
                if delegate.host == Self.host(of: String(first), for: name, withGlue: true) { return true }
                // The names beside a registered domain belong to somebody else.
                guard labels.count > 2 else { return false }
                let server = String(first.dropFirst(labels[0].count + 1))
                return delegate.host == Self.host(of: server, for: name, withGlue: false)
            }
    }
}
