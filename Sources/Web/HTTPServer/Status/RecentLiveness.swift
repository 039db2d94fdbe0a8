import HTTPMessages
import Synchronization

/// Lets one answer of the replica thread serve all checks of the next moment. Anybody may ask `/livez`, and a flood of checks must not keep that
/// thread from its work.
package final class RecentLiveness: Sendable {
    /// A replica thread that hangs is noticed this much later.
    static let lifetime = Duration.milliseconds(100)

    private let latest = Mutex<(check: HealthCheck, end: ConnectionTime)?>(nil)

    package init() {}

    /// A failure is never kept, so a server that has recovered is not restarted for it.
    package func check(at now: ConnectionTime = .now, _ ask: () async -> HealthCheck) async -> HealthCheck {
        if let latest = latest.withLock({ $0 }), now < latest.end { return latest.check }
        let check = await ask()
        if check.isOK { latest.withLock { $0 = (check, now + Self.lifetime) } }
        return check
    }
}

extension HTTPRequest {
    /// Whether this asks `/livez`. A busy server must not be restarted, so the check runs on its connection's thread, where it waits for no
    /// other handler. It must therefore read nothing of the site, whose index has a lock.
    var asksForLiveness: Bool {
        guard path.utf8.starts(with: "/livez".utf8), path.utf8.count <= 100 else { return false }
        return path.prefix { $0 != "?" } == "/livez"
    }
}
