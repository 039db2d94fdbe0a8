import Localization
import WebBasics

/// Turns the check of the site's name into problems.
package struct NameProblems {
    private let check: NameCheck
    private let records: NameRecords

    package init(_ check: NameCheck) { (self.check, records) = (check, NameRecords(check)) }

    package var all: [SiteProblem] {
        var closed = check.machines.compactMap(closedPorts)
        // Visitors use only the floating address, so a firewall may close the machines' own ones.
        if check.route == .floatingAddress, !check.running.contains(where: { check.isOpen($0, port: check.port) }) {
            closed = []
        }
        return [silentFloatingAddress].compactMap { $0 } + closed + [wrongRecords].compactMap { $0 }
    }

    private var silentFloatingAddress: SiteProblem? {
        guard check.isFloatingAddressSilent, let address = check.floatingAddress?.description else { return nil }
        return SiteProblem(
            .portClosed, Phrase("No machine answers at \(address)"),
            consequence: Phrase("Visitors cannot find the site."),
            remedy: Phrase("Check the floating address on each machine.")
        ).with(command: "sudo starling failover check")
    }

    private func closedPorts(of machine: NameCheck.Machine) -> SiteProblem? {
        let ports = [check.port, NameReport.challengePort, NameReport.nameServerPort]
        let closed = ports.filter { !check.isOpen(machine, port: $0) }
        guard let port = closed.first else { return nil }
        let addresses = check.closedAddresses(of: machine, port: port).map(\.description)
        let (server, place) = (machine.name, addresses.joined(separator: ", "))
        let list = closed.map(String.init).joined(separator: ", ")
        let consequence =
            switch port {
            case check.port where check.mustWithdraw(server):
                Phrase("Visitors are led to the other machines, and this one cannot stand in for them.")
            case check.port: Phrase("Visitors who are led to this machine must wait, or get an error.")
            case NameReport.challengePort: Phrase("The servers may not get a new certificate.")
            default: Phrase("Visitors cannot look the site’s name up at this machine.")
            }
        let remedy =
            closed.contains(NameReport.nameServerPort)
            ? Phrase(
                "Let everybody reach \(place) at port \(list). Check the provider’s firewall, too. Port 53 needs UDP and TCP, and the DNS failover must be on at that machine."
            ) : Phrase("Let everybody reach \(place) at port \(list). Check the provider’s firewall, too.")
        let title = Phrase("Port \(String(port)) of server \(server) is closed")
        return SiteProblem(.portClosed, of: [server], title, consequence: consequence, remedy: remedy)
    }

    private var wrongRecords: SiteProblem? {
        let (name, unnamed) = (check.name, records.unnamed.map(\.name))
        guard check.leadsNowhere || !records.missing.isEmpty || !records.stale.isEmpty else { return nil }
        let (title, consequence): (Phrase, Phrase)
        var isWarning = false
        if check.delegation?.isOwn == true, check.isHidden || check.route == .nameServers && !check.isDelegated {
            title = Phrase("\(name) still leads to former machines")
            consequence = Phrase("Visitors cannot find the site.")
        } else if check.leadsNowhere {
            (title, consequence) = (Phrase("\(name) is not in the DNS"), Phrase("Visitors cannot find the site."))
        } else if check.route == .nameServers, !check.isDelegated {
            title = Phrase("The DNS failover is not in use yet")
            consequence = Phrase("If a machine fails, visitors are still led to it.")
            isWarning = check.running.contains(where: check.isNamed)
        } else if !records.stale.isEmpty {
            title = Phrase("\(name) leads to a wrong address")
            consequence = Phrase("Visitors who are led there must wait, or get an error.")
        } else {
            title = Phrase("\(name) does not lead to \(SiteProblem.list(unnamed))")
            consequence = Phrase("If the other machines fail, nobody finds the site.")
            isWarning = unnamed.count < check.running.count
        }
        let changes = records.changes
        // While any machine is down, nobody knows whether a stale address is gone.
        let servers = records.stale.isEmpty ? unnamed : check.machines.map(\.name)
        return SiteProblem(.dnsRecords, of: servers, title, consequence: consequence, remedy: remedy(changes))
            .with(command: changes.isEmpty ? nil : changes.joined(separator: "\n"), isWarning: isWarning)
    }

    private func remedy(_ changes: [String]) -> Phrase {
        if changes.isEmpty { return Phrase("Enter the address of your proxy, load balancer or router in the DNS.") }
        if check.isHidden {
            return Phrase(
                "The NS records of the former DNS failover hide the name’s address records. In the DNS, remove the records with -, and add any with +."
            )
        }
        if check.route == .nameServers, records.needsGlue {
            return Phrase(
                "At the registrar of \(check.name), add the NS and glue records with +, and remove any with -. First copy its other records, such as those for mail, as the manual’s page on failover says."
            )
        }
        guard changes.contains(where: { $0.hasPrefix("-") }) else {
            return Phrase("Add these records at your DNS provider. It may take an hour to show.")
        }
        guard check.route == .addressRecords, !records.stale.isEmpty, records.unnamed.count == check.running.count
        else {
            return Phrase(
                "At your DNS provider, add the records with +, and remove those with -. It may take an hour to show.")
        }
        return Phrase(
            "At your DNS provider, add the records with +, and remove those with -. If an address with - belongs to your load balancer or router, set “forwarded: yes” on each server instead."
        )
    }
}
