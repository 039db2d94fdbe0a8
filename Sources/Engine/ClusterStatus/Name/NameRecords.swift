import WebBasics

/// The DNS records that the site's name needs, and how they differ from those that it has.
package struct NameRecords {
    /// Stands for the address of a machine that does not exist yet.
    package static let newAddress = "NEW-ADDRESS"

    private let check: NameCheck
    private var name: String { check.name }

    package init(_ check: NameCheck) { self.check = check }

    /// The records of all machines, as lines of a zone file. Empty if the name leads to something in front of them.
    package var wanted: [String] {
        guard check.route != .floatingAddress else { return floatingRecord }
        return check.isForwarded ? [] : check.machines.flatMap(records(of:))
    }

    /// The running machines that the name does not lead to. Empty if that is unknown.
    package var unnamed: [NameCheck.Machine] {
        guard !check.isForwarded else { return [] }
        switch check.route {
        case .forwarded, .floatingAddress: return []
        case .addressRecords: return check.resolved == nil ? [] : check.running.filter { !check.isNamed($0) }
        case .nameServers: return check.delegates == nil ? [] : check.running.filter { check.delegate(of: $0) == nil }
        }
    }

    package var missing: [String] {
        if let floating = check.floatingAddress, !check.isForwarded {
            return check.resolved?.contains(floating) == false ? floatingRecord : []
        }
        let present =
            (check.delegates ?? []).map { nameServerRecord($0.host) }
            + (check.resolved ?? []).map { Self.record(name, $0) }
        return unnamed.flatMap(records(of:)).filter { !present.contains($0) }
    }

    /// The records that lead visitors to a wrong place. While a machine is down, an unknown address may be one of its own.
    package var stale: [String] {
        guard !check.isHidden else {
            return (check.delegates ?? []).flatMap { delegate in
                [nameServerRecord(delegate.host)] + delegate.addresses.map { Self.record(delegate.host, $0) }
            }
        }
        guard !check.isForwarded else { return [] }
        guard check.route == .nameServers, check.delegates?.isEmpty == false else {
            let wrong = check.route == .floatingAddress ? check.resolved?.filter { $0 != check.floatingAddress } : nil
            return (wrong ?? (check.running.count == check.machines.count ? check.foreign : [])).map {
                Self.record(name, $0)
            }
        }
        guard check.machines.allSatisfy({ !$0.addresses.isEmpty }) else { return [] }
        let (announced, reused) = (
            check.machines.compactMap(\.addresses.first),
            check.machines.filter { check.delegate(of: $0) == nil }.map { host(of: $0.name) }
        )
        return (check.delegates ?? []).flatMap { delegate in
            let isKept = reused.contains(delegate.host) || delegate.addresses.contains(where: announced.contains)
            let wrong = delegate.addresses.filter { address in
                !check.machines.contains { $0.addresses.contains(address) }
            }
            // The address of another provider's name server is not the operator's to remove.
            let own = isOwn(delegate.host) ? wrong.map { Self.record(delegate.host, $0) } : []
            return (isKept ? [] : [nameServerRecord(delegate.host)]) + own
        }
    }

    /// The changes that make the records right: a line with `-` for each one to remove, and with `+` for each one to add.
    package var changes: [String] {
        // A name cannot have addresses beside the NS records that delegate it.
        let isDelegating = check.route == .nameServers && check.delegates == []
        let removed = isDelegating ? (check.resolved ?? []).map { Self.record(name, $0) } : stale
        return Self.changes(removing: removed, adding: missing)
    }

    /// The address records that lead visitors to a machine that is down. Name servers that are down do no harm.
    package func records(leadingTo machine: NameCheck.Machine) -> [String] {
        guard !check.isForwarded, !check.isDelegated, check.route != .floatingAddress else { return [] }
        let isOnlyOne = check.machines.count { !$0.isUp } == 1
        let silent = isOnlyOne ? check.foreign.filter { !check.isAnswered($0, check.port) } : []
        return (machine.addresses.filter { check.resolved?.contains($0) == true } + silent).map {
            Self.record(name, $0)
        }
    }

    /// The changes for a new machine with this server. It takes the place of a member with the same name.
    package func changes(forNew server: String) -> [String] {
        guard !check.isForwarded, check.route != .floatingAddress else { return [] }
        let former = check.machines.first { $0.name == server }
        let type = check.machines.first?.addresses.first?.isVersion4 == false ? "AAAA" : "A"
        guard check.route == .nameServers else {
            return Self.changes(
                removing: former.map(records(leadingTo:)) ?? [], adding: ["\(name). \(type) \(Self.newAddress)"])
        }
        let host = former.flatMap(check.delegate(of:))?.host ?? host(of: server)
        let delegate = check.delegates?.first { $0.host == host }
        return Self.changes(
            removing: (delegate?.addresses ?? []).map { Self.record(host, $0) },
            adding: (delegate == nil ? [nameServerRecord(host)] : []) + ["\(host). \(type) \(Self.newAddress)"])
    }

    // MARK: - Records

    private var floatingRecord: [String] { check.floatingAddress.map { [Self.record(name, $0)] } ?? [] }

    private func records(of machine: NameCheck.Machine) -> [String] {
        let host = check.route == .nameServers ? check.delegate(of: machine)?.host ?? host(of: machine.name) : name
        let addresses = check.publicAddresses(of: machine).map { Self.record(host, $0) }
        return (check.route == .nameServers ? [nameServerRecord(host)] : [])
            + (addresses.isEmpty ? ["\(host). A PUBLIC-ADDRESS-OF-\(machine.name)"] : addresses)
    }

    private func nameServerRecord(_ host: String) -> String { "\(name). NS \(host)." }

    private static func record(_ host: String, _ address: IPAddress) -> String {
        "\(host). \(address.isVersion4 ? "A" : "AAAA") \(address)"
    }

    private static func changes(removing removed: [String], adding added: [String]) -> [String] {
        removed.map { "- \($0)" } + added.map { "+ \($0)" }
    }

    // MARK: - The names of name servers

    /// Whether the name servers get names below the site's, which need glue records. Many DNS providers refuse those, so names beside it
    /// are better. But they belong to somebody else if the site's name is a registered domain.
    package var needsGlue: Bool {
        let labels = name.split(separator: ".")
        guard labels.count > 2, check.machines.allSatisfy({ labels[0].count + $0.name.count < 63 }) else { return true }
        let hosts = (check.delegates ?? []).map(\.host)
        return !hosts.isEmpty && !hosts.contains(where: isBeside)
    }

    private func isBeside(_ host: String) -> Bool { host.drop { $0 != "." } == name.drop { $0 != "." } }

    private func isOwn(_ host: String) -> Bool { needsGlue ? host.hasSuffix("." + name) : isBeside(host) }

    private func host(of server: String) -> String {
        let usual = Delegation.host(of: server, for: name, withGlue: needsGlue)
        // A site that was restored on the machine of the former b has a server a under the name of b.
        let isTaken = check.machines.contains { $0.name != server && check.delegate(of: $0)?.host == usual }
        return isTaken ? Delegation.host(of: server + "2", for: name, withGlue: needsGlue) : usual
    }
}
