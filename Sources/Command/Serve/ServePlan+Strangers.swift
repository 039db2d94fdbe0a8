import Cluster
import Gateways
import HTTPServer
import Microblog
import ZeroMQ

/// Decides whom a server obeys before the site has an admin.
extension ServePlan {
    /// Call this once the addresses and the certificate are known.
    mutating func decideAboutStrangers(_ settings: Settings) throws(CLIError) {
        let address = gateway.publicAddress.flatMap { $0.isLoopback ? nil : $0 }
        gateway.isBehindProxy =
            address.map { http.endpoint.isLoopback || $0.isSecure && gateway.certificate == nil } ?? false
        gateway.anyoneCanWrite = try settings.flag(.anyoneCanWrite)
        guard !gateway.anyoneCanWrite else { return }
        guard configuration.isEncrypted || client.endpoint.isLoopback else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .curve)): without encryption, everybody who reaches \(client) is an operator. Turn encryption on, or add --anyone-can-write"
            )
        }
        let isReachable =
            !http.endpoint.isLoopback || !client.endpoint.isLoopback || address != nil
            || gateway.trustedProxies != TrustedProxies()
        gateway.microblog.needsAdmin = isReachable ? true : try settings.flag(.needsAdmin)
    }
}

extension Settings {
    /// Whether the server may listen for other machines.
    func isOpen() throws(CLIError) -> Bool {
        if try flag(.open) { return true }
        return try flag(.anyoneCanWrite)
    }
}
