import ZeroMQ

/// The command with which gdnsd and keepalived ask a server for its health.
enum HealthProbe {
    static let program = "/usr/bin/curl"

    /// A check of 1 s drops healthy servers under load. Both programs end a check after 2 s.
    private static let seconds = "1.9"

    /// The certificate is not verified: it is for the public name, and the first one is ordered only after this check has passed.
    /// - Parameters:
    ///   - path: `/health` or `/livez`. All releases have both, so the checks also work during an upgrade.
    ///   - host: an IP address, or gdnsd's placeholder for one.
    static func command(_ path: String, at host: String, isVersion6: Bool, _ plan: SetupPlan) -> [String] {
        let authority = (isVersion6 ? "[\(host)]" : host) + ":\(plan.httpAddress.port)"
        let url = "http\(plan.isEncrypted ? "s" : "")://\(authority)\(path)"
        return [program, "-q", "-fskg", "-m", seconds, "-o", "/dev/null", url]
    }
}
