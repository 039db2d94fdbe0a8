import ClusterStatus
import Raft
import WebBasics

extension ClusterStatus {
    /// Gives the site the name social.club.example. Its machines are at 192.0.2.1, 192.0.2.2 and so on, and all records and ports are right.
    package mutating func giveName(_ route: NameReport.Route = .addressRecords, network: String = "192.0.2") {
        let addresses = members.indices.compactMap { IPAddress("\(network).\($0 + 1)") }
        let ports: [UInt16] = [443, 80] + (route == .nameServers ? [53] : [])
        for (index, address) in addresses.enumerated() {
            var report = NameReport(name: "social.club.example", route: route, port: 443)
            (report.ownAddresses, report.resolved, report.serving) = ([address], addresses, members.map(\.name))
            report.probes = addresses.flatMap { address in ports.map { .init(address, port: $0, .site) } }
            if route == .nameServers {
                report.delegates = zip(members, addresses).map { .init("social-\($0.name).club.example", at: [$1]) }
            }
            members[index].member.peerAddress = "\(address):7440"
            members[index].report?.name = report
        }
    }

    /// Changes the name's report of these servers, or of all.
    package mutating func changeName(at names: [String]? = nil, _ change: (inout NameReport) -> Void) {
        for member in members where names?.contains(member.name) ?? true {
            guard var report = member.report?.name else { continue }
            change(&report)
            self[member.name].report?.name = report
        }
    }

    package mutating func pointName(to addresses: String...) {
        changeName { $0.resolved = addresses.compactMap { IPAddress($0) } }
    }

    /// Sets the result that these servers get at a port.
    package mutating func probe(
        _ text: String, _ port: UInt16, _ result: NameReport.Probe.Result, from names: [String]? = nil
    ) {
        guard let address = IPAddress(text) else { return }
        changeName(at: names) { report in
            report.probes.removeAll { $0.address == address && $0.port == port }
            report.probes.append(.init(address, port: port, result))
        }
    }
}
