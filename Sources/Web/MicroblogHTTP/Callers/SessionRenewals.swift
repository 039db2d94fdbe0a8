import HTTPServer
import Microblog
import Synchronization
import TupleSpace

/// When this server last renewed the sessions of browsers. It renews each one once a day, so that visits cost the cluster nothing.
final class SessionRenewals: Sendable {
    enum Step: Equatable {
        case nothing
        case renew
        /// The session was renewed a moment ago. Its first request may have been one whose response has no cookies.
        case repeatCookie
    }

    private static let moment = TimeSpan.minutes(1)
    /// The maximum number of sessions that are remembered. Beyond that, some are renewed more often.
    private static let limit = 100_000

    /// The last renewals, by the digest of the session's token.
    private let times = Mutex<[TokenDigest: WallTime]>([:])

    /// - Parameters:
    ///   - start: when the user signed in.
    ///   - now: the time of this visit.
    func visit(_ session: TokenDigest, since start: WallTime, at now: WallTime) -> Step {
        times.withLock { times in
            let last = times[session]
            guard now >= (last ?? start) + .days(1) else {
                return last.map { now < $0 + Self.moment } ?? false ? .repeatCookie : .nothing
            }
            if times.count >= Self.limit { times = [:] }
            times[session] = now
            return .renew
        }
    }

    /// The renewal failed, so the next visit tries again.
    func forget(_ session: TokenDigest) { times.withLock { $0[session] = nil } }
}

extension WebSessions {
    /// Keeps a browser signed in for another thirty days, because it is in use.
    /// - Returns: the cookie to send with the page; nil if the browser's own lasts long enough.
    package func renewedCookie(of user: SignedInUser, _ context: RequestContext) async -> String? {
        let session = user.session
        let step = renewals.visit(
            session.digest, since: microblog.clock.time(of: session.id), at: microblog.clock.now)
        guard step != .nothing else { return nil }
        if step == .renew {
            // Without a leader this takes long, and the page must not wait for it.
            Task { [microblog, renewals] in
                do { try await microblog.sessions.renew(session) } catch { renewals.forget(session.digest) }
            }
        }
        // A cookie of the former name is not replaced: see `user`.
        guard let secret = await values(nil, context, context.origin.isSecure).first else { return nil }
        // If this server cannot read, a later visit sends the cookie.
        guard let lifetime = try? await microblog.sessions.browserLifetime(of: user.name) else { return nil }
        return await cookie(secret, lasting: lifetime, context)
    }
}
