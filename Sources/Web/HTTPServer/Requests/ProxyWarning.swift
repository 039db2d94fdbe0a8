import HTTPMessages
import ServerLogging
import Synchronization
import WebBasics

/// Tells the operator of a proxy that `trusted-proxies` lacks. Any client can send a proxy's headers, so there is at most one warning an hour.
final class ProxyWarning: Sendable {
    private let last = Mutex<ContinuousClock.Instant?>(nil)

    func check(
        _ headers: HTTPFields, from peer: IPAddress?, _ proxies: TrustedProxies, at now: ContinuousClock.Instant,
        _ logger: Logger
    ) {
        guard headers.contains(.forwardedFor) || headers.contains(.forwarded), let peer, !proxies.trust(peer) else {
            return
        }
        let isDue = last.withLock { last in
            if let last, now - last < .seconds(3_600) { return false }
            last = now
            return true
        }
        guard isDue else { return }
        logger.warning(
            "\(peer) forwards requests, but is not a trusted proxy, so all its visitors share one request limit. If it is your proxy, add it to the setting trusted-proxies"
        )
    }
}
