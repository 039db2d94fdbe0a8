import ClusterStatus
import HTTPServer
import OutgoingHTTP
import StarlingThreads
import Timeouts
import WebBasics

/// Tries whether an address leads to this site, as a visitor, a resolver or a certificate authority would.
struct PortProbe: Sendable {
    private static let limits = {
        var limits = OutgoingHTTP.Limits()
        (limits.connecting, limits.inAll) = (.seconds(2), .seconds(4))
        (limits.replyBytes, limits.cutsReplies) = (1_024, true)
        return limits
    }()
    /// The pause before the second attempt. It is long enough for the other servers to notice that a server has died.
    private static let pause = Duration.seconds(1.5)
    private static let path = PlainPort.challengePath + PlainPort.probeToken

    let name: String
    /// The cluster's id, with which its servers answer.
    let cluster: String
    private let http = OutgoingHTTP.direct(limits: limits, agent: "Starling")

    init(name: String, cluster: String) { (self.name, self.cluster) = (name, cluster) }

    /// - Parameter isMember: whether the address is a member's. Any other one may be a proxy's, which needs the name.
    func run(_ address: IPAddress, port: UInt16, isMember: Bool) async -> NameReport.Probe {
        var result = await attempt(address, port, isMember)
        if result != .site, await Task.pause(for: Self.pause) { result = await attempt(address, port, isMember) }
        return NameReport.Probe(address, port: port, result)
    }

    private func attempt(_ address: IPAddress, _ port: UInt16, _ isMember: Bool) async -> NameReport.Probe.Result {
        guard port != NameReport.nameServerPort else { return await askNameServer(address) }
        let authority = (address.isVersion4 ? "\(address)" : "[\(address)]") + ":\(port)"
        // Servers answer this without encryption even at the encrypted port, so the probe works before there is a certificate.
        let result = await get("http://\(authority)", by: http)
        guard !isMember, result == .other || result == .mute, let host = OutgoingHost("\(name)=\(authority)") else {
            return result
        }
        return await get("https://\(name)", by: OutgoingHTTP(reach: .publicHosts(and: [host]), limits: Self.limits))
    }

    private func get(_ origin: String, by http: OutgoingHTTP) async -> NameReport.Probe.Result {
        guard let url = OutgoingURL(origin + Self.path) else { return .other }
        do throws(OutgoingFailure) {
            // An open connection would outlive a new rule of a firewall.
            let reply = try await http.send(OutgoingRequest("GET", url, headers: [("Connection", "close")]))
            return reply.status == 200 && reply.body.elementsEqual(cluster.utf8) ? .site : .other
        } catch {
            return error.transfer?.stage == .connection ? .closed : .mute
        }
    }

    private func askNameServer(_ address: IPAddress) async -> NameReport.Probe.Result {
        await blocking { [name] in
            let answers = [false, true].allSatisfy { overTCP in
                DNSServer(address: address).ask(.authority, of: name, overTCP: overTCP)?.records(.authority, of: name)
                    .isEmpty == false
            }
            return answers ? .site : .closed
        }
    }
}
