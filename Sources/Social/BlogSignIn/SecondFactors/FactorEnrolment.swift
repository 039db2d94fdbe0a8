import BlogModel
import BlogStore
import BlogText
import Localization
import Sodium
import TupleSpace

/// Adds and removes second factors. Every change needs a proof of identity.
package struct FactorEnrolment: BlogService {
    package enum Device: Sendable {
        case app
        case passkey(id: String)
    }

    fileprivate let sessions: SessionService
    package var database: BlogDatabase { sessions.database }
    private var service: SecondFactorService { sessions.secondFactors }

    /// - Returns: the ticket with which this session may add one factor.
    package func begin(for user: SignedInUser, _: IdentityProof) async throws -> String {
        try await service.newTicket(for: .enrolment(user))
    }

    /// The key for a new app. It follows from the random ticket, so nothing is stored until the app has shown a code.
    package func appKey(for user: SignedInUser, ticket: String) async throws -> AuthenticatorKey {
        _ = try await service.ticket(ticket, for: .enrolment(user))
        return AuthenticatorKey(bytes: Array(SHA256.hash("authenticator key:\(ticket)").prefix(20)))
    }

    /// - Returns: new recovery codes, if the user had none.
    package func addApp(for user: SignedInUser, ticket: String, code: String) async throws -> [String] {
        let key = try await appKey(for: user, ticket: ticket)
        guard let step = key.step(of: code, at: clock.now) else {
            throw BlogError(.invalid, "This code is wrong. Check your phone’s clock, and try the next code.")
        }
        let sealed = SecretBox.seal(key.bytes, key: try await service.sealingKey(of: user.name.key))
        return try await add("app", for: user, ticket: ticket) { ($0.sealedKey, $0.usedStep) = (sealed, step) }
    }

    /// - Returns: new recovery codes, if the user had none.
    package func addPasskey(_ response: PasskeyResponse, label: String, for user: SignedInUser, ticket: String)
        async throws -> [String]
    {
        let label = PostRules.plain(title: label)
        guard (1...BlogLimits.passkeyLabelLength).contains(label.unicodeScalars.count) else {
            throw BlogError(.invalid, "A passkey’s name has 1 to \(BlogLimits.passkeyLabelLength) characters.")
        }
        let passkey = try response.newPasskey(label: label, at: clock.now)
        let challenge = try await service.ticket(response.challenge, for: .challenge)
        return try await add("passkey", for: user, ticket: ticket, challenge.steps) { factors in
            factors.passkeys.removeAll { $0.id == passkey.id }
            try Self.checkRoomForPasskey(in: factors)
            factors.passkeys.append(passkey)
        }
    }

    package static func checkRoomForPasskey(in factors: SecondFactors) throws(BlogError) {
        guard factors.passkeys.count < BlogLimits.passkeys else {
            throw BlogError(.tooMany, "You can have at most \(BlogLimits.passkeys) passkeys. Remove one first.")
        }
    }

    private func add(
        _ kind: String, for user: SignedInUser, ticket: String, _ steps: [Transaction.Step] = [],
        _ change: (inout SecondFactors) throws -> Void
    ) async throws -> [String] {
        let ticket = try await service.ticket(ticket, for: .enrolment(user))
        var factors = try await service.factors(of: user.name)
        let isFirst = !factors.areOn
        try change(&factors)
        let codes = factors.recoveryCodes.isEmpty ? Self.renewCodes(of: &factors) : []
        try await save(
            factors, for: user, steps + ticket.steps + [.auditEntry("add second factor", user.name, user.name, kind)],
            ending: isFirst ? .firstSecondFactor : nil)
        return codes
    }

    /// Replaces all recovery codes.
    package func renewRecoveryCodes(of user: SignedInUser, _ proof: IdentityProof) async throws -> [String] {
        var factors = try await service.factors(of: user.name)
        guard factors.hasDevice else { throw BlogError.expiredTicket }
        let codes = Self.renewCodes(of: &factors)
        try await save(factors, for: user, [proof.step, .auditEntry("recovery codes", user.name, user.name)])
        return codes
    }

    /// Removes a passkey or the app. The recovery codes go with the last one.
    package func remove(_ device: Device, of user: SignedInUser, _ proof: IdentityProof) async throws {
        let old = try await service.factors(of: user.name)
        var factors = old
        switch device {
        case .app: factors.sealedKey = nil
        case .passkey(let id): factors.passkeys.removeAll { $0.id == id }
        }
        guard factors != old else { throw BlogError.expiredTicket }
        if !factors.hasDevice {
            if user.account.role > .user, try await service.isRequiredOfStaff() {
                throw BlogError(
                    .invalid,
                    "Moderators and admins need a second factor here. Add another one before you remove this one.")
            }
            factors.recoveryCodes = []
            factors.wereDropped = false
        }
        try await save(factors, for: user, [proof.step, .auditEntry("remove second factor", user.name, user.name)])
    }

    /// Removes all factors of somebody who is locked out, and signs their browsers out, since one may be on a lost phone.
    /// - Returns: false if the account has none.
    package func reset(_ name: AccountName, by administrator: Administrator) async throws -> Bool {
        var transaction = try BlogTransaction(by: administrator, atLeast: .admin)
        if case .user(let user) = administrator { try user.checkIsNot(name) }
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        let old = try await service.factors(of: name)
        guard old.areOn else { return false }
        var empty = SecondFactors(key: name.key)
        // A sign-in at the same moment must not make the reset fail.
        empty.version = max(clock.now.milliseconds, old.version + 1)
        transaction.add(contentsOf: empty.replacement)
        transaction.add(.auditEntry("reset second factors", administrator.name, account.name))
        transaction.add(contentsOf: await database.steps(toTell: account.name, of: .factorsChanged))
        try await database.commit(transaction.ending(.secondFactorsReset, of: account.name, by: administrator.name))
        return true
    }

    private static func renewCodes(of factors: inout SecondFactors) -> [String] {
        let codes = (0..<BlogLimits.recoveryCodes).map { _ in RecoveryCode.make() }
        factors.recoveryCodes = codes.map(RecoveryCode.digest)
        factors.wereDropped = false
        return codes
    }

    private func save(
        _ factors: SecondFactors, for user: SignedInUser, _ steps: [Transaction.Step], ending end: AccessEnd? = nil
    ) async throws {
        let notice = await database.steps(toTell: user.name, of: .factorsChanged)
        var transaction = try BlogTransaction(for: user, atLeast: .user, steps + notice + factors.steps(at: clock.now))
        if let end { transaction.end(end, of: user.name, by: user.name) }
        do {
            try await database.commit(transaction.essential)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.expiredTicket }
    }
}

extension SessionService {
    package var enrolment: FactorEnrolment { FactorEnrolment(sessions: self) }
}
