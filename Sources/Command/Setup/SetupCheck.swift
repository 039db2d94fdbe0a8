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
    /// Whether the public name has to lead to a machine of the cluster already.
    let checksName: Bool
    /// The addresses at which the server listened after an earlier setup.
    let formerPorts: [Endpoint]
    /// The hosts of the cluster's other servers.
    let otherHosts: [String]

    /// - Parameters:
    ///   - former: the values in the current settings file.
    ///   - members: the client addresses of the members of the cluster.
    init(_ plan: SetupPlan, checksName: Bool, former: [Setting: String], members: [String]) {
        (self.plan, self.checksName) = (plan, checksName)
        formerPorts = SetupPlan(name: plan.name, settings: former, places: plan.places)?.ports ?? []
        otherHosts = members.compactMap { Endpoint($0)?.host }.filter { $0 != plan.address }
    }

    func run() throws(CLIError) {
        try checkAddress()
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
        let own = Machine.addresses()
        let found = Machine.lookUp(plan.address)
        guard !found.isEmpty else {
            throw CLIError(.wrongUsage, "\(plan.address) does not resolve: give this machine's address with --address")
        }
        guard found.contains(where: { $0.isLoopback || own.contains($0) }) else {
            throw CLIError(
                .wrongUsage,
                "\(plan.address) is not an address of this machine, which has \(own.map(\.description).joined(separator: ", "))"
            )
        }
        if !otherHosts.isEmpty, found.allSatisfy(\.isLoopback) {
            throw CLIError(.wrongUsage, "the other servers do not reach \(plan.address): give --address")
        }
    }

    private func checkPorts() throws(CLIError) {
        let own = Service(plan.name).isUp ? formerPorts : []
        for port in plan.ports where !own.contains(port) {
            guard try !ListenAddress(port.description, "--address", isOpen: true).isFree else { continue }
            if let other = plan.places.servers.first(where: { $0 != plan.name && Service($0).isUp }) {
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
        guard !found.isEmpty else {
            throw CLIError(
                .failed,
                "\(name) does not resolve yet: enter this machine's address for it in the DNS, and wait some minutes")
        }
        let known = Machine.addresses() + otherHosts.compactMap { IPAddress($0) }
        guard found.contains(where: { known.contains($0) || $0.isLoopback }) else {
            throw CLIError(
                .failed,
                "\(name) resolves to \(found[0]), and neither to this machine (\(Machine.addresses().map(\.description).joined(separator: ", "))) nor to another server of its cluster: "
                    + "correct the DNS, or give --forwarded if a router or load balancer passes connections on")
        }
    }

    private func checkCertificate(_ file: String, _ key: String) throws(CLIError) {
        #if TLS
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
                "the service, which runs as the user \(Machine.user), cannot read \(path): copy it to \(plan.places.settings), then `chgrp \(Machine.user)` and `chmod 640` it"
            )
        }
        #else
        throw CLIError(.failed, "this program was built without certificates")
        #endif
    }
}
