import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import Sodium
import TupleSpace

/// A second factor as somebody presents it.
package enum FactorResponse: Sendable {
    /// A code from the authenticator app, or a recovery code.
    case code(String)
    case passkey(PasskeyResponse)
}

/// Stores and checks second factors. `SessionService` opens sessions with them.
package struct SecondFactorService: BlogService {
    package let database: BlogDatabase
    /// The time of the restore with which this server began, if any.
    let restoredAt: WallTime?

    package init(database: BlogDatabase, restoredAt: WallTime?) {
        self.database = database
        self.restoredAt = restoredAt
    }

    /// Whether any account has a second factor.
    package var areInUse: Bool { index.read { !$0.settings.factors.protected.isEmpty } }

    /// Whether the account has a second factor. The result may be stale, so no sign-in may rely on it.
    package func areInUse(by name: AccountName) -> Bool {
        index.read { $0.settings.factors.protected.contains(name.key) }
    }

    package func factors(of name: AccountName) async throws -> SecondFactors {
        // Ask first: a restore that finishes between the two reads must not let the backup's factors through.
        let progress = try await restoreProgress(.linearizable)
        let stored = try await credential(SecondFactors.template(key: name.key))
        guard progress.allowsUse(ofFactors: stored != nil) else { throw BlogError.reading }
        // An unreadable tuple fails the step `unchanged`, so it lets nobody in.
        return stored.flatMap { SecondFactors($0) } ?? SecondFactors(key: name.key)
    }

    package func credential(_ template: Template, _ consistency: Consistency = .linearizable) async throws -> [Value]? {
        try await server.read(template, from: BlogSpaces.credentials, timeout: .none, consistency: consistency).tuple?
            .tuple.fields
    }

    /// Checks a response, and returns the steps that use it up. The transaction that relies on it must include them.
    /// - Throws: `notAllowed` if the response is wrong.
    func use(_ response: FactorResponse, of factors: SecondFactors, by name: AccountName) async throws -> [Transaction
        .Step]
    {
        var (next, steps) = (factors, [Transaction.Step]())
        switch response {
        case .passkey(let response):
            guard let position = factors.passkeys.firstIndex(where: response.isSigned) else {
                throw BlogError.wrongPasskey
            }
            next.passkeys[position].counter = response.counter
            next.passkeys[position].needsPassword = false
            steps += try await ticket(response.challenge, for: .challenge).steps
        case .code(let typed):
            if let position = factors.recoveryCodes.firstIndex(of: RecoveryCode.digest(typed)) {
                next.recoveryCodes.remove(at: position)
                steps.append(.auditEntry("use recovery code", name, name))
                steps += await database.steps(toTell: name, of: .recoveryCodeUsed)
            } else {
                guard let key = try await appKey(of: factors) else { throw BlogError.wrongCode }
                steps.append(try await recordAttempt(by: name))
                guard let step = key.step(of: typed, at: clock.now), step > factors.usedStep else {
                    throw BlogError.wrongCode
                }
                next.usedStep = step
            }
        }
        return steps + next.steps(at: clock.now)
    }

    // MARK: - Keys and tickets

    enum Purpose {
        case challenge
        /// The addition of a factor in this session.
        case enrolment(SignedInUser)
        /// The `state` of a round through the provider. The text binds it to the browser.
        case providerRound(String)
        /// The time that an unknown person from the provider has for creating or linking an account.
        case arrival

        fileprivate var lifetime: TimeSpan {
            switch self {
            case .challenge, .enrolment: BlogLimits.ticketLifetime
            case .providerRound, .arrival: BlogLimits.detourLifetime
            }
        }

        fileprivate var text: String {
            switch self {
            case .challenge: "challenge"
            case .providerRound(let browser): "provider \(browser)"
            case .arrival: "arrival"
            case .enrolment(let user): "enrolment \(user.session.digest)"
            }
        }
    }

    /// A new challenge for a passkey, in URL-safe Base64.
    package func challenge() async throws -> String { try await newTicket(for: .challenge) }

    func newTicket(for purpose: Purpose) async throws -> String {
        Ticket(key: try await key(for: purpose), until: clock.now + purpose.lifetime).text
    }

    func ticket(_ text: String, for purpose: Purpose) async throws -> Ticket {
        try Ticket(text, key: try await key(for: purpose), at: clock.now)
    }

    /// A restore forgets which tickets were used, so it changes their keys.
    func key(for purpose: Purpose) async throws -> [UInt8] {
        let marker = try await credential(Self.restoreMarker, .local).flatMap { FactorRestoreMark.layout.row($0) }
        let restored = marker?[.time].unsigned ?? 0
        return Self.key("ticket \(restored) \(purpose.text)", from: try await database.currentSecret())
    }

    func sealingKey(of accountKey: String) async throws -> [UInt8] {
        Self.key("app \(accountKey)", from: try await database.currentSecret())
    }

    private static func key(_ label: String, from secret: [UInt8]) -> [UInt8] {
        SHA256.authenticationCode(of: Array("second factors:\(label)".utf8), key: secret)
    }

    private func appKey(of factors: SecondFactors) async throws -> AuthenticatorKey? {
        guard let sealed = factors.sealedKey else { return nil }
        let keys = try await database.allSecrets().map { Self.key("app \(factors.key)", from: $0) }
        return keys.lazy.compactMap { SecretBox.open(sealed, key: $0) }.first.map { AuthenticatorKey(bytes: $0) }
    }

    // MARK: - Staff

    /// Whether the site requires a second factor of this account, which has none. Unlike `StaffFactorRule`, this asks the cluster.
    func isMissing(for account: Account) async throws -> Bool {
        guard account.role > .user, try await isRequiredOfStaff() else { return false }
        return try await !hasSetting(StaffFactorRule.marker(of: account.name.key))
    }

    /// The active moderators and admins, by name.
    package var staff: [(account: Account, hasFactor: Bool)] {
        index.read { state in
            state.accounts.all.filter { $0.role > .user && $0.standing == .active }.sorted { $0.name < $1.name }
                .map { ($0, state.settings.factors.protected.contains($0.name.key)) }
        }
    }

    package func isRequiredOfStaff() async throws -> Bool { try await hasSetting(StaffFactorRule.requirement) }

    private func hasSetting(_ fields: [Value]) async throws -> Bool {
        try await server.read(
            Template(exactly: fields), from: BlogSpaces.settings, timeout: .none, consistency: .linearizable
        ).tuple != nil
    }

    package func requireOfStaff(_ isRequired: Bool, by administrator: Administrator) async throws {
        var transaction = try BlogTransaction(
            by: administrator, atLeast: .admin,
            [
                .takeIfAny(space: BlogSpaces.settings, .init(exactly: StaffFactorRule.requirement)),
                .auditEntry("second factor rule", administrator.name, "", isRequired ? "required" : "optional"),
            ])
        if isRequired {

            if case .user(let user) = administrator, try await !factors(of: user.name).hasDevice {
                throw BlogError(.invalid, "Add a second factor to your own account first: in Settings, under Security.")
            }
            transaction.add(.write(StaffFactorRule.requirement, to: BlogSpaces.settings))
        }
        try await database.commit(transaction)
    }

}

/// A backup may contain passkeys that were removed since, and recovery codes that were used. Nobody signs in until the restore has replaced them.
extension SecondFactorService {
    package static let restoreMarker = FactorRestoreMark.layout.template()

    package enum RestoreProgress {
        case notBegun, running, done

        func allowsUse(ofFactors exist: Bool) -> Bool { self == .done || self == .notBegun && !exist }
    }

    package func restoreProgress(_ consistency: Consistency) async throws -> RestoreProgress {
        let marker = try await credential(Self.restoreMarker, consistency).flatMap { FactorRestoreMark.layout.row($0) }
        if marker?[.isDone] == .bool(false) { return .running }
        guard let restoredAt, marker?[.time].time != restoredAt else { return .done }
        // Earlier releases finished their restores without a marker.
        let origin = try await server.read(
            SiteOrigin.template, from: BlogSpaces.settings, timeout: .none, consistency: consistency)
        return origin.tuple.flatMap { SiteOrigin($0.tuple.fields) }?.restored == restoredAt ? .done : .notBegun
    }
}
