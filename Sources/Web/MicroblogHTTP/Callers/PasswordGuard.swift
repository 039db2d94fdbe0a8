import Base64Coding
import HTTPServer
import HTTPMessages
import Microblog
import Semaphores
import Sodium
import TupleSpace

/// Limits the guessing of passwords and second factors. It counts only wrong ones, and nobody's wrong attempts lock out somebody else.
///
/// An e-mail address and its owner's name share their attempts, but no response may show that they belong together. So 429 goes by the entered
/// text alone. Once the account's attempts are used up under another text, every password is refused as wrong.
package struct PasswordGuard: Sendable {
    /// A person whose password is checked.
    package enum Claimant: Sendable {
        /// Somebody who signs in.
        /// - Parameter browser: the number of a browser in which this name signed in before. It has its own count, so
        ///   attempts in other browsers do not lock it out.
        /// - Parameter entered: the text that they typed, if it may be something else than the name.
        case stranger(name: AccountName, browser: String? = nil, entered: String? = nil)
        /// Somebody who is signed in, and must repeat the password.
        case user(SignedInUser)
        /// Somebody who signs in with a passkey, or with a mailed link or code. Those limit their guesses by themselves.
        case bearer
        /// Somebody who makes the first account.
        case founder
    }

    private static let lockedNote = "a password, after too many that were wrong"

    package let microblog: Microblog
    package let limits: RequestLimits
    /// A check takes some seconds of one thread, so addresses take turns. There are two permits, so that the next check is ready when one ends.
    private let turns = FairSemaphore(
        permits: 2,
        queueLimit: .init(
            GatewayLimits.totalWaitingSignIns, perKey: GatewayLimits.waitingSignIns,
            error: APIError(
                .tooManyRequests, "too-many",
                "Many people sign in at this moment: \(GatewayLimits.waitingSignIns) from one address may wait. Try again in a minute.",
                headers: [.retryAfter: "60"])))

    package init(microblog: Microblog, limits: RequestLimits) {
        self.microblog = microblog
        self.limits = limits
    }

    /// - Parameter body: must throw `notAllowed` if the password is wrong.
    /// - Throws: 429 after too many wrong passwords; otherwise the closure's error.
    @discardableResult
    package func check<T: Sendable>(
        _ claimant: Claimant, _ context: RequestContext, _ body: @Sendable () async throws -> T
    ) async throws -> T {
        let counts = Self.counts(claimant, context.origin.network)
        let hiddenCounts = Self.accountCounts(claimant, context.origin.network)
        let who = account(claimant)
        @Sendable func checkCounts() throws {
            do {
                for (kind, key) in counts { try limits.check(kind, of: key) }
            } catch {
                context.refusal.note(Self.lockedNote, who: who)
                throw error
            }
        }
        try checkCounts()
        return try await turns.run(for: context.origin.network) {
            // People before this one in the line may have used up the attempts.
            try checkCounts()
            let isLocked = hiddenCounts.contains { (try? limits.check($0, of: $1)) == nil }
            do {
                if isLocked, case .stranger(let name, _, _) = claimant {
                    try await microblog.sessions.refusePassword(of: name)
                }
                return try await body()
            } catch let problem as BlogError where problem.kind == .notAllowed {
                for (kind, key) in counts + (isLocked ? [] : hiddenCounts) { _ = try? limits.count(kind, of: key) }
                context.refusal.note(isLocked ? Self.lockedNote : "a password: \(problem.description)", who: who)
                throw problem
            }
        }
    }

    /// Runs something that takes as long as a password check, but guesses nothing, so it is not counted.
    package func inTurn<T: Sendable>(_ context: RequestContext, _ body: @Sendable () async throws -> T) async throws
        -> T
    {
        try await turns.run(for: context.origin.network, body)
    }

    /// Makes an account. Accounts without an invitation are counted.
    /// - Parameter letIn: signs the owner in. It also runs if the form is sent again because a server died during the first time. That could be a guess, and
    ///   counts as one.
    package func signUp<T: Sendable>(
        as name: AccountName, isInvited: Bool, _ context: RequestContext, _ make: @Sendable () async throws -> Void,
        then letIn: @Sendable () async throws -> T
    ) async throws -> T {
        let network = context.origin.network
        if !isInvited { try limits.count(.signUp, of: network) }
        do {
            return try await inTurn(context) {
                try await make()
                return try await letIn()
            }
        } catch {
            // No account was made, so do not count it.
            if !isInvited { limits.forgive(.signUp, of: network) }
            guard let problem = error as? BlogError, [.conflict, .notAllowed].contains(problem.kind),
                try await microblog.accounts.hasJustSignedUp(name)
            else { throw error }
            do {
                return try await check(.stranger(name: name), context, letIn)
            } catch let wrong as BlogError where wrong.kind == .notAllowed { throw problem }
        }
    }

    private static func counts(_ claimant: Claimant, _ network: String) -> [(RequestLimits.Kind, String)] {
        switch claimant {
        case .stranger(let name, let browser, let entered):
            let own = counts(of: "text \((entered.map { AccountName($0) } ?? name).key)", browser, network)
            return browser == nil ? own + [(.wrongFromAddress, network)] : own
        case .user(let user): return [(.wrong, "session \(user.session.digest.text)")]
        case .founder, .bearer: return [(.wrongFromAddress, network)]
        }
    }

    /// The counts of the account, by whichever text it was named.
    private static func accountCounts(_ claimant: Claimant, _ network: String) -> [(RequestLimits.Kind, String)] {
        guard case .stranger(let name, let browser, _) = claimant else { return [] }
        return counts(of: "account \(name.key)", browser, network)
    }

    private static func counts(of subject: String, _ browser: String?, _ network: String) -> [(
        RequestLimits.Kind, String
    )] {
        // Somebody may have typed a long text, so do not keep it.
        let key = Base64URL.encode(SHA256.hash(subject))
        if let browser { return [(.wrong, "\(key) in \(browser)")] }
        return [(.wrong, "\(key) at \(network)"), (.wrongForName, key)]
    }

    private func account(_ claimant: Claimant) -> String {
        switch claimant {
        case .stranger(let name, _, _): microblog.accounts.account(named: name)?.name.text ?? "an unknown user name"
        case .user(let user): user.name.text
        case .founder, .bearer: "nobody"
        }
    }
}
