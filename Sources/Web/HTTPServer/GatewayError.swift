/// The reason why HTTP cannot be served at a port.
package enum GatewayError: Error, Equatable, CustomStringConvertible {
    case portInUse(host: String, port: Int)
    case cannotBind(host: String, port: Int, reason: String)
    /// The sentence names the file, and says what is wrong with it.
    case certificate(String)

    package var description: String {
        switch self {
        case .portInUse(let host, let port): "port \(port) of \(host) is in use by another program"
        case .certificate(let sentence): sentence
        case .cannotBind(let host, let port, let reason): "cannot listen on port \(port) of \(host): \(reason)"
        }
    }
}
