import ByteCoding
import Certificates
import ClusterStatus
import Foundation
import HTTPServer
import InputFiles
import WebBasics
import ZeroMQ

/// Finds problems that would keep the server from working, before `setup` writes anything.
struct SetupCheck {
    let plan: SetupPlan
    /// Whether the public name must not lead to a machine outside the cluster.
    let checksName: Bool
    /// The addresses at which the server listened after an earlier setup.
    let formerPorts: [Endpoint]
    /// The hosts of the cluster's other servers.
    let otherHosts: [String]

    /// - Parameters:
    ///   - former: the values in the current settings file.
    ///   - members: the client addresses of the members of the cluster.
    init(_ plan: SetupPlan, checksName: Bool, former: [Setting: String], members: [String]) {
        self.plan = plan
        self.checksName = checksName
        formerPorts = SetupPlan(name: plan.name, settings: former, paths: plan.paths)?.ports ?? []
        otherHosts = members.compactMap { Endpoint($0)?.host }.filter { $0 != plan.address }
    }

    /// - Parameter machines: the number of machines that the cluster will have.
    func run(machines: Int) throws(CLIError) {
        try checkAddress()
        try checkLoopback(isAlone: machines == 1 && otherHosts.isEmpty)
        try checkPorts()
        if case .proxy = plan.pages {} else { try checkPublicName() }
        switch plan.pages {
        case .plain where plan.publicAddress != nil:
            throw CLIError(
                .wrongUsage,
                "\(plan.publicAddress?.description ?? "") needs a certificate: give --acme, --web-certificate with --web-certificate-key, or --proxy"
            )
        case .acme:
            guard plan.publicAddress != nil else {
                throw CLIError(.wrongUsage, "a certificate is for a name: give --public-address, too")
            }
        case .certificate(let file, let key): try checkCertificate(file, key)
        case .plain, .proxy: break
        }
    }

    private func checkAddress() throws(CLIError) {
        let own = Machine.addresses().map(\.description).joined(separator: ", ")
        guard !Machine.lookUp(plan.address).isEmpty else {
            throw CLIError(.wrongUsage, "\(plan.address) does not resolve: give this machine's address with --address")
        }
        guard let listen = plan.listen else {
            if Machine.has(plan.address) { return }
            throw CLIError(
                .wrongUsage,
                "\(plan.address) is not an address of this machine, which has \(own): give one of these with --address. If a router forwards it here (NAT), add --listen '*'"
            )
        }
        guard Endpoint(host: listen, port: 0).isWildcard || Machine.has(listen) else {
            throw CLIError(
                .wrongUsage, "--listen: \(listen) is not an address of this machine: give '*', or one of \(own)")
        }
    }

    /// A name that means loopback here may be right for other machines, if the server listens elsewhere.
    private func checkLoopback(isAlone: Bool) throws(CLIError) {
        let isExplicit = plan.clientAddress.isLoopback
        let host = isExplicit ? plan.address : plan.listen ?? plan.address
        guard host != "*", Machine.meansLoopback(host) else { return }
        let problem =
            "\(host == plan.address ? "--address" : "--listen"): \(host) means loopback here, which other machines cannot reach: give this machine's IP address"
            + (isExplicit ? "" : ", or --listen '*'")
        guard isAlone else { throw CLIError(.wrongUsage, problem) }
        if !isExplicit { Terminal.complain(problem) }
    }

    private func checkPorts() throws(CLIError) {
        let own = Service(plan.name).isUp ? formerPorts : []
        for port in plan.ports where !own.contains(where: { $0.port == port.port }) {
            guard try !ListenAddress(port.description, "--address", isOpen: true).isFree else { continue }
            if let other = plan.paths.servers.first(where: { $0 != plan.name && Service($0).isUp }) {
                throw CLIError(
                    .failed,
                    "this machine runs server \(other) already, at port \(port.port). To have \(plan.name) instead, run `sudo starling setup --reset --name \(other)` first."
                )
            }
            throw CLIError(
                .failed,
                "port \(port.port) is in use by another program (`ss -ltnp 'sport = :\(port.port)'` shows it): stop it"
                    + (port.port == 443 || port.port == 80 ? ", or give --proxy if it is a proxy for this server" : ""))
        }
    }

    private func checkPublicName() throws(CLIError) {
        guard let name = plan.publicAddress?.name, checksName else { return }
        let found = Machine.lookUp(name)
        // `setup` ends with the records to enter.
        guard !found.isEmpty else { return }
        let known = Machine.addresses() + Machine.lookUp(plan.address) + otherHosts.compactMap { IPAddress($0) }
        // A former machine with DNS failover may still answer. `setup` then ends with the records to remove.
        guard
            found.contains(where: { known.contains($0) || $0.isLoopback })
                || ParentZone(of: name)?.probeDelegation().isOwn == true
        else {
            throw CLIError(
                .failed,
                "\(name) resolves to \(found[0]), and neither to this machine (\(Machine.addresses().map(\.description).joined(separator: ", "))) nor to another server of its cluster: "
                    + "give it the address \(plan.address) in the DNS, or give --forwarded if a router or load balancer passes connections on"
            )
        }
    }

    private func checkCertificate(_ file: String, _ key: String) throws(CLIError) {
        do {
            let files = WebCertificateFiles(certificate: file, key: key)
            try files.check()
            let own = try PageCertificate(certificate: file, key: key)
            if let name = plan.publicAddress?.name, !own.covers(name) {
                let hosts = own.hosts.isEmpty ? "no host name" : own.hosts.joined(separator: ", ")
                throw CLIError(.failed, "the certificate \(file) is for \(hosts), not for \(name)")
            }
            guard own.notValidAfter > Date() else {
                throw CLIError(.failed, "the certificate \(file) has expired")
            }
            if let warning = try files.warning(now: MachineClock.wallMilliseconds / 1_000) {
                Terminal.complain(warning)
            }
        } catch let error as CLIError {
            throw error
        } catch {
            throw CLIError(.failed, "\(error)")
        }
        for path in [file, key] where !Machine.serviceReads(path) {
            throw CLIError(
                .failed,
                "the service, which runs as the user \(Machine.user), cannot read \(path): copy it to \(plan.paths.settings), then `chgrp \(Machine.user)` and `chmod 640` it"
            )
        }
    }
}
