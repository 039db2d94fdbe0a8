import ClusterStatus
import HTTPServer
import Localization
import WebBasics
import ZeroMQ

/// Says at the terminal which DNS records and open ports the site needs, and which of them are missing.
struct NameAdvice {
    let plan: SetupPlan
    /// Nil if the site has no name.
    private let check: NameCheck?

    /// - Parameters:
    ///   - hosts: the host of each member, by its name.
    ///   - status: nil if the cluster does not run yet.
    init(_ plan: SetupPlan, hosts: [String: String], _ status: ClusterStatus?) async {
        self.plan = plan
        let survey = plan.nameSurvey
        if survey != nil { Terminal.progress("checking the site's name\n") }
        check = await survey?.check(hosts: hosts, status)
    }

    init(_ plan: SetupPlan, _ check: NameCheck?) { (self.plan, self.check) = (plan, check) }

    /// Prints all records and the verdict, for `failover check`.
    /// - Returns: whether all checks pass.
    func showVerdict() throws(CLIError) -> Bool {
        let problems = try FailoverFaults(plan: plan).all() + problems
        for line in instructions() { Terminal.line(line) }
        Terminal.line(problems.isEmpty ? Self.works : "The failover does not work yet:")
        for problem in problems { Terminal.line("  - \(problem)") }
        return problems.isEmpty
    }

    private static let works = "Checked: the failover works."

    /// The steps that remain after `setup`. A missing record is no fault here: the operator learns of it only now.
    /// - Parameter faults: see `FailoverFaults`.
    func steps(faults: [String]) -> [String] {
        let others = faults + problems(withRecords: changes.isEmpty)
        guard !changes.isEmpty || !others.isEmpty else {
            if plan.failover != nil { return [Self.works] }
            guard let check, !check.isForwarded else { return instructions() }
            return ["Checked: the DNS has an address record for every machine. Each further machine needs one, too."]
                + NameRecords(check).wanted.map { "  \($0)" }
        }
        let missing = check.map { NameRecords($0).missing } ?? []
        return (replacement ?? instructions(for: missing.isEmpty ? nil : missing))
            + (others.isEmpty ? [] : [changes.isEmpty ? "Still to do:" : "Also:"])
            + others.map { "  - \($0)" }
            + ["To check: sudo starling \(plan.failover == nil ? "cluster status" : "failover check")"]
    }

    /// The records for `setup --dry-run`.
    var preview: [String] { (replacement ?? instructions()) + formerMachines.map { "Also, \($0)." } }

    private var formerMachines: [String] {
        (check?.formerNameServers ?? []).map {
            "a former machine still answers for the name at \($0): turn it off, or it keeps some visitors"
        }
    }

    private var changes: [String] { check.map { NameRecords($0).changes } ?? [] }

    /// The instructions for a name with records that must go. Nil if it has none.
    private var replacement: [String]? {
        guard let check, changes.contains(where: { $0.hasPrefix("-") }) else { return nil }
        var lines: [String] = []
        if check.isHidden {
            lines.append(
                "\(check.name) still has the NS records of a DNS failover. They hide its address records, so they must go."
            )
        } else if check.route == .nameServers, check.delegation?.isOwn == true, !check.isDelegated {
            lines.append("\(check.name) is still delegated to the site's former machines.")
        }
        let adds = changes.contains { $0.hasPrefix("+") }
        lines.append(
            "In the DNS, \(adds ? "add the records with +, and remove those with -" : "remove the records with -"):")
        lines += changes.map { "  \($0)" }
        if check.isHidden || check.route == .nameServers, NameRecords(check).needsGlue {
            lines.append(
                "If \(check.name) is a whole domain, its registrar has the NS and glue records"
                    + (check.isHidden ? ": enter your DNS provider's name servers there instead." : "."))
        }
        guard !check.isForwarded else { return lines + instructions() }
        return lines + (plan.failover == .dns ? hidingWarning(check) : natHint(check)) + [firewall]
    }

    private var ports: String { plan.isEncrypted ? "ports 80 and 443" : "port \(plan.httpAddress.port)" }

    private var firewall: String {
        switch plan.failover {
        case nil: "Open \(ports) to everybody."
        case .dns?: "Open ports 80, 443 and 53 (UDP and TCP) to everybody."
        case .floating?: "Let VRRP (IP protocol 112, multicast) pass between the machines."
        }
    }

    /// - Parameter records: those to enter; nil for all.
    func instructions(for records: [String]? = nil) -> [String] {
        let records = (records ?? check.map { NameRecords($0).wanted } ?? []).map { "  \($0)" }
        if let address = plan.failover?.floatingAddress {
            guard !records.isEmpty else { return ["Lead visitors to \(ports) of \(address).", firewall] }
            return ["Enter this record in the DNS, instead of all other addresses of the name:"] + records + [firewall]
        }
        guard let check else { return [] }
        guard !records.isEmpty else {
            return [
                "\(check.name) must lead to your proxy, load balancer or router, which must forward to \(ports) of every machine."
            ]
        }
        guard plan.failover == .dns else {
            return [
                "The name needs an address record for every machine, so that the site stays reachable if one fails. Enter at your DNS provider:"
            ]
                + records + natHint(check) + [firewall]
        }
        let place =
            NameRecords(check).needsGlue
            ? "NS and glue records in the zone above \(check.name), or at its registrar"
            : "records at your DNS provider"
        return ["Enter these \(place):"] + records + hidingWarning(check) + [firewall]
    }

    private func hidingWarning(_ check: NameCheck) -> [String] {
        guard !check.isDelegated else { return [] }
        let zone = FailoverFolder(plan.paths).zone(check.name)
        guard check.delegation?.isOwn != true else {
            return ["If you had added records of your own to \(zone), add them again."]
        }
        guard NameRecords(check).needsGlue || !check.leadsNowhere else { return [] }
        return [
            "The NS records hide the other records of \(check.name) and of names below it, such as those for mail.",
            "First copy any that you need to \(zone), on each machine.",
        ]
    }

    private func natHint(_ check: NameCheck) -> [String] {
        guard plan.failover == nil,
            check.machines.contains(where: { check.publicAddresses(of: $0).contains(where: \.isPrivate) })
        else {
            return []
        }
        return ["Only your own network reaches a private address. For visitors from outside, enter the public one."]
    }

    var problems: [String] { problems(withRecords: true) }

    /// - Parameter withRecords: whether to say that the records are wrong, and which of them to remove.
    private func problems(withRecords: Bool) -> [String] {
        guard let check else { return [] }
        var found: [String] = []
        if check.route == .nameServers, !check.knowsDelegation {
            found.append("no name server of the zone above \(check.name) answers, so its NS records cannot be checked")
        } else if check.route != .nameServers, check.route != .forwarded, !check.isResolved {
            found.append("no resolver answers for \(check.name), so its records cannot be checked")
        }
        if plan.failover == .dns {
            found += check.machines.filter { !$0.isUp }.map {
                "server \($0.name) does not answer, so it cannot be checked"
            }
        }
        found += formerMachines
        for problem in NameProblems(check).all {
            guard problem.kind == .dnsRecords else {
                found.append("\(problem.title). \(problem.remedy)")
                continue
            }
            guard withRecords else { continue }
            found.append("\(problem.title)")
            found += changes.filter { $0.hasPrefix("-") }.map { "remove this record:\($0.dropFirst())" }
        }
        return found
    }
}
