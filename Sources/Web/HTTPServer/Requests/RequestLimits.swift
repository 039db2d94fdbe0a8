import ByteCoding
import HTTPMessages
import Synchronization
import WebBasics

/// Limits how often clients may send requests. Each server counts by itself.
package final class RequestLimits: Sendable {
    /// The kinds of requests. Each kind has its own counts.
    package enum Kind: Hashable, Sendable, CaseIterable {
        /// Requests from one address without an account; forms of one account; requests with one token of the Mastodon API; requests with all tokens
        /// of one account.
        case any, form, token, account
        /// Requests at the tuplespace's own interfaces, with a token and without.
        case program, stranger
        /// Wrong passwords: for one name from one place, for one name, from one place.
        case wrong, wrongForName, wrongFromAddress
        case signUp, passwordLink, delete, image
        /// Searches on the page.
        case search
        /// Activities of other instances: of one that a follow links to this site, and of a stranger. Refused
        /// activities from one address.
        case activity, strangeActivity, refusedActivity
        /// Searches at other instances for actors whom a user's posts mention.
        case mention
        /// Lines in the log about refused requests.
        case refusalLine

        package var limit: (requests: Int, seconds: UInt64) {
            switch self {
            case .any, .form, .token: (GatewayLimits.requests, 300)
            case .search: (GatewayLimits.searches, 300)
            case .account: (GatewayLimits.accountRequests, 300)
            case .program: (GatewayLimits.programRequests, 300)
            case .stranger: (GatewayLimits.strangerRequests, 300)
            case .wrong: (GatewayLimits.wrongPasswords, 300)
            case .wrongForName: (GatewayLimits.wrongPasswordsForName, 3_600)
            case .wrongFromAddress: (GatewayLimits.wrongPasswordsFromAddress, 300)
            case .signUp: (GatewayLimits.signUps, 1_800)
            case .passwordLink: (GatewayLimits.passwordLinks, 1_800)
            case .delete: (GatewayLimits.deletions, 1_800)
            case .image: (GatewayLimits.images, 1_800)
            case .activity: (GatewayLimits.activities, 300)
            case .strangeActivity: (GatewayLimits.strangeActivities, 86_400)
            case .refusedActivity: (GatewayLimits.refusedActivities, 300)
            case .mention: (GatewayLimits.unknownMentions, 300)
            case .refusalLine: (GatewayLimits.refusalLines, 300)
            }
        }

        fileprivate var isOfPasswords: Bool { [.wrong, .wrongForName, .wrongFromAddress].contains(self) }
    }

    package struct Allowance: Sendable {
        package var limit: Int
        package var remaining: Int
        /// The time when the count begins anew, in milliseconds since 1970.
        var resets: UInt64

        /// The allowance of callers without a limit: always all requests of this kind.
        package static func all(_ kind: Kind) -> Allowance {
            let (limit, seconds) = kind.limit
            return Allowance(limit: limit, remaining: limit, resets: MachineClock.wallMilliseconds + seconds * 1_000)
        }

        package func add(to headers: inout HTTPFields) {
            headers.append(HTTPField(name: .rateLimit, value: String(limit)))
            headers.append(HTTPField(name: .rateRemaining, value: String(remaining)))
            headers.append(HTTPField(name: .rateReset, value: Timestamp.precise(milliseconds: resets)))
        }
    }

    private struct Window {
        var began: UInt64
        var count: Int

        /// Tests both ends, because a machine's clock may be set back. Nobody should wait longer for that.
        func isOpen(at now: UInt64, for length: UInt64) -> Bool { now >= began && now < began + length }
    }

    /// Counts of one kind. If there are too many, the half that was updated the longest ago is dropped.
    private struct Windows {
        /// The keys are hashes, because a caller may enter a name of any length. Their seed is random, so nobody can choose a collision.
        private var recent: [Int: Window] = [:]
        private var former: [Int: Window] = [:]

        subscript(_ who: String) -> Window? { recent[who.hashValue] ?? former[who.hashValue] }

        mutating func set(_ who: String, _ window: Window, remembered: Int) {
            recent[who.hashValue] = window
            if recent.count > remembered / 2 {
                former = recent
                recent = [:]
            }
        }
    }

    private let windows = Mutex<[Kind: Windows]>([:])
    /// Whether the limits hold. Off only for measuring.
    private let isOn: Bool
    /// The number of callers whose counts are kept, for each kind.
    private let remembered: Int

    package init(isOn: Bool = true, remembered: Int = GatewayLimits.rememberedCounts) {
        self.isOn = isOn
        self.remembered = remembered
    }

    /// Counts a request.
    /// - Throws: 429 if there are too many, with the time when the client may try again.
    @discardableResult
    package func count(_ kind: Kind, of who: String, now: UInt64 = MachineClock.wallMilliseconds) throws(APIError)
        -> Allowance
    {
        let (limit, seconds) = kind.limit
        let length = seconds * 1_000
        let window = windows.withLock { windows in
            var window = windows[kind]?[who] ?? Window(began: now, count: 0)
            if !window.isOpen(at: now, for: length) { window = Window(began: now, count: 0) }
            window.count += 1
            windows[kind, default: Windows()].set(who, window, remembered: remembered)
            return window
        }
        let left = Allowance(limit: limit, remaining: max(0, limit - window.count), resets: window.began + length)
        guard isOn, window.count > limit else { return left }
        throw Self.refusal(kind, left, now)
    }

    /// - Throws: 429 if the next request would be one too many. Counts nothing.
    package func check(_ kind: Kind, of who: String, now: UInt64 = MachineClock.wallMilliseconds) throws(APIError) {
        let (limit, seconds) = kind.limit
        let window = windows.withLock { $0[kind]?[who] }
        guard isOn, let window, window.count >= limit, window.isOpen(at: now, for: seconds * 1_000) else { return }
        throw Self.refusal(kind, Allowance(limit: limit, remaining: 0, resets: window.began + seconds * 1_000), now)
    }

    /// Whether this caller has sent such a request lately.
    package func knows(_ kind: Kind, of who: String, now: UInt64 = MachineClock.wallMilliseconds) -> Bool {
        windows.withLock { $0[kind]?[who] }.map { $0.isOpen(at: now, for: kind.limit.seconds * 1_000) } ?? false
    }

    /// Takes a count back, because the request was no abuse.
    package func forgive(_ kind: Kind, of who: String) {
        windows.withLock { windows in
            guard var window = windows[kind]?[who], window.count > 0 else { return }
            window.count -= 1
            windows[kind]?.set(who, window, remembered: remembered)
        }
    }

    private static func refusal(_ kind: Kind, _ left: Allowance, _ now: UInt64) -> APIError {
        let seconds = (left.resets - min(now, left.resets)) / 1_000 + 1
        let minutes = Int(seconds + 58) / 60
        let when = "Try again in \(minutes) minute\(minutes == 1 ? "" : "s")."
        let during = kind.limit.seconds / 60
        let what =
            kind.isOfPasswords
            ? "That was wrong too often: \(left.limit) times in \(during) minutes."
            : "You can do this \(left.limit) times in \(during) minutes."
        var headers = HTTPFields()
        left.add(to: &headers)
        headers[.retryAfter] = String(seconds)
        return APIError(.tooManyRequests, "too-many", "\(what) \(when)", headers: headers)
    }
}

extension HTTPField.Name {
    static let rateLimit = HTTPField.Name("X-RateLimit-Limit")!
    static let rateRemaining = HTTPField.Name("X-RateLimit-Remaining")!
    /// In ISO 8601, as clients of Mastodon expect it.
    static let rateReset = HTTPField.Name("X-RateLimit-Reset")!
}
