import Gateways
import Cluster
import ClusterStatus
import Foundation
import Glibc
import Raft
import WebBasics
import WriteAheadLog
import ZeroMQ

/// Keeps the addresses of a cluster's only server up to date. With several servers an operator decides, because a wrong address cuts a member off.
struct AddressWatch: Sendable {
    let plan: ServePlan
    let server: Server

    /// This file exists while the server announces an address that it chose itself. The server moves back if the machine regains its former address.
    private var mark: String { plan.configuration.dataDirectory + "/moved" }
    private var isAlone: Bool { server.status.cluster.members.map(\.id) == [server.node] }
    private var current: ServerAddresses? {
        server.status.cluster.members.first { $0.id == server.node }.map { ServerAddresses($0.member) }
    }

    /// The error of a server whose peers look for it at an address that the machine has lost.
    var problem: CLIError? {
        guard let lost = plan.lostAddress, !isAlone, current.map({ Machine.lacks($0.host) }) ?? true else { return nil }
        return CLIError(
            .failed,
            "\(lost.name): cannot listen for peers at \(lost): this machine does not have this address. If it has changed for good, run `sudo starling setup --address NEW`, or `starling cluster move`."
        )
    }

    /// Runs until the task is cancelled, or the server must start again to listen at another address.
    func run() async {
        if let announced = plan.announced { await announce(announced) }
        // Poll, because the check depends on the machine's addresses and on the members, and the server reports changes of neither.
        repeat {
            guard plan.announced == nil, isAlone else { continue }
            if plan.replacement(for: plan.peer) != nil { return }
            await follow()
        } while (try? await Task.sleep(for: .seconds(3))) != nil
    }

    private func announce(_ addresses: ServerAddresses) async {
        guard let current, current != addresses else { return }
        // No server connects to another one's pages, so a wrong address of the pages cuts nobody off.
        if plan.listed != nil, (current.peer, current.client) == (addresses.peer, addresses.client) {
            let problem = await request(addresses).map { "the pages cannot be announced at \(addresses.http): \($0)" }
            return problem.map(plan.log.warn) ?? plan.log.say("the pages are announced at \(addresses.http)")
        }
        guard !isAlone else { return await move(to: addresses) }
        plan.log.warn(
            "the cluster knows this server at \(current.peer), \(current.client) and \(current.http), which differs from its settings: `starling cluster move` changes that"
        )
    }

    private func follow() async {
        guard let current else { return }
        if let lost = plan.lostAddress {
            let host = plan.peer.endpoint.isWildcard ? Machine.successor(of: lost.host) : plan.peer.host
            guard Machine.lacks(current.host), let host else { return }
            _ = FileManager.default.createFile(atPath: mark, contents: nil)
            await move(to: current.at(host))
        } else if FileManager.default.fileExists(atPath: mark) {
            if !plan.peer.endpoint.isWildcard, current.host != plan.peer.host {
                return await move(to: current.at(plan.peer.host))
            }
            unlink(mark)
        }
    }

    /// - Returns: why the cluster did not take the addresses.
    private func request(_ addresses: ServerAddresses) async -> String? {
        var problem: String?
        // A server that has just started refuses changes for a moment.
        for _ in 0..<50 {
            problem = await server.request(addresses.request(moving: server.node)).problem
            guard problem != nil, (try? await Task.sleep(for: .milliseconds(200))) != nil else { break }
        }
        return problem
    }

    private func move(to addresses: ServerAddresses) async {
        let problem = await request(addresses)
        plan.log.warn(
            problem.map { "this server cannot move to \(addresses.host): \($0)" }
                ?? "this server is at \(addresses.host) now. Programs on other machines need a new client file: `starling cluster members --save-client-file FILE` writes it"
        )
    }
}

extension ServePlan {
    /// Listens elsewhere if the machine has lost the server's address.
    mutating func replaceLostAddress() throws(CLIError) {
        guard let host = replacement(for: peer) else { return }
        let lost = peer
        func moved(_ address: ListenAddress) throws(CLIError) -> ListenAddress {
            guard address.host == lost.host else { return address }
            return try ListenAddress(Endpoint(host: host, port: address.port).description, address.name, isOpen: true)
        }
        (peer, client, http) = try (moved(peer), moved(client), moved(http))
        httpRedirect = try httpRedirect.map(moved)
        configuration.peerAddress = peer.description
        configuration.clientAddress = client.description
        gateway.host = http.host
        lostAddress = lost
        log.warn("\(lost.name): this machine no longer has the address \(lost.host), so the server listens at \(peer)")
    }

    /// The host to listen at instead of a lost one. It is in the same network, unless the pages are open to all networks anyway: the lost address
    /// may belong to a VPN that starts late.
    /// - Returns: nil if the machine has the address, or if the server never had it, as after a typing error.
    fileprivate func replacement(for address: ListenAddress) -> String? {
        guard announced == nil, lostAddress != nil || address.host == ServerAddresses(configuration.plan.own).host,
            address.isForeign, !LogDirectory.isNew(configuration.dataDirectory, files: PosixFileSystem())
        else { return nil }
        return http.endpoint.isWildcard ? http.host : Machine.neighbour(of: address.host)
    }
}
