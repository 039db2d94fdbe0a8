import OpenIDConnect
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Gives an `IdentityProof` to people who have signed in within the last minutes.
package struct IdentityChecks: BlogService {
    let sessions: SessionService
    package var database: BlogDatabase { sessions.database }

    package func ways(of name: AccountName, _ consistency: Consistency = .linearizable) async throws -> WaysIn {
        func read(_ template: Template) async throws -> [Value]? {
            try await sessions.secondFactors.credential(template, consistency)
        }
        let mailbox = try await read(Mailbox.template(of: name)).flatMap { Mailbox($0) }
        let isLinked = try await read(ProviderIdentity.template(of: name)) != nil
        return try await WaysIn(
            // The guest of a demo has no record. It must not pass for an account that nobody needs to confirm.
            hasPassword: read(SessionService.credential(of: name)).flatMap { PasswordHash($0) }?.isSet ?? true,
            hasPasskey: read(SecondFactors.template(key: name.key)).flatMap { SecondFactors($0) }?.passkeys.isEmpty
                == false,
            address: mailbox?.signsIn == true ? mailbox?.address : nil,
            hasProvider: isLinked ? read(ProviderSettings.template) != nil : false)
    }

    /// Nil if the user must sign in again first. Somebody whose session is their only way in has nothing else to show.
    package func recentProof(of user: SignedInUser) async throws -> IdentityProof? {
        if let proof = try await proof(recordedFor: user.session.digest, lasting: BlogLimits.recentSignIn) {
            return proof
        }
        return try await ways(of: user.name).isEmpty ? try await sessions.proof(ofOwnerOf: user.name) : nil
    }

    /// Checks the password of somebody who is signed in. That counts as a new sign-in.
    package func confirm(_ user: SignedInUser, password: String) async throws -> IdentityProof {
        let proof = try await sessions.checkPassword(password, of: user.name)
        try await record(proof, for: user)
        return proof
    }

    /// Ends the session of a new sign-in, and lets it count for the browser's former one. That keeps its push subscription and its open forms.
    package func keep(_ former: SignedInUser, insteadOf new: SignedInUser) async throws {
        if let proof = try await proof(recordedFor: new.session.digest, lasting: BlogLimits.recentSignIn) {
            try await record(proof, for: former)
        }
        try await sessions.signOut(new)
    }

    private func record(_ proof: IdentityProof, for user: SignedInUser) async throws {
        precondition(proof.account.name == user.name, "a proof counts only for its own account")
        let steps = RecentSignIn.steps(
            toRecord: user.name, user.session.digest, salt: proof.salt, for: BlogLimits.recentSignIn)
        try await database.commit(BlogTransaction(for: user, steps).essential)
    }

    private func proof(recordedFor digest: TokenDigest, lasting time: TimeSpan) async throws -> IdentityProof? {
        let layout = RecentSignIn.layout
        let found = try await database.read(
            layout.template([.digest: .string(digest.text)]), from: layout.space, lasting: time)
        guard let row = layout.row(found), let name = row[.user].name,
            let proof = try await sessions.proof(ofOwnerOf: name)
        else { return nil }
        return row[.salt].bytes == proof.salt ? proof : nil
    }

    /// Logs an admin's action that cannot be undone, before it is done.
    /// - Parameters:
    ///   - what: the action, such as `cluster-remove`.
    ///   - about: the person or thing that the action affects.
    package func allow(_ what: String, about: String, by user: SignedInUser, _ proof: IdentityProof) async throws {
        do {
            try await database.commit(
                BlogTransaction(for: user, atLeast: .admin, [proof.step, .auditEntry(what, user.name, about)]))
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }

    // MARK: - People who are suspended or have left, and so have no session

    /// The refusal of a sign-in, with the pass by which its owner appeals, and downloads or deletes their data.
    /// - Parameter steps: those that use up the sign-in's link or second factor.
    func refusal(ofLockedOut proof: IdentityProof, after steps: [Transaction.Step]) async throws -> BlogError {
        let (pass, name) = (Secret(prefix: ""), proof.account.name)
        let record = RecentSignIn.steps(toRecord: name, pass.digest, salt: proof.salt, for: BlogLimits.detourLifetime)
        do {
            try await database.commit(BlogTransaction(steps + record))
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
        var refusal = try await database.refusal(ofLockedOut: proof.account)
        refusal.lockoutPass = pass.text
        return refusal
    }

    package func proof(byPass pass: String) async throws -> IdentityProof {
        guard let proof = try await proof(recordedFor: Secret.digest(pass), lasting: BlogLimits.detourLifetime) else {
            throw BlogError(.notAllowed, "Try to sign in first. The page that you then see links to this one.")
        }
        return proof
    }

    /// Lets a locked-out person download their data, and logs that.
    package func allowExport(ofLockedOut proof: IdentityProof, asking steps: [Transaction.Step] = []) async throws {
        guard proof.account.standing != .active else {
            throw BlogError(.conflict, "This account is not suspended. You can sign in.")
        }
        let name = proof.account.name
        let steps = [proof.step] + steps + [.auditEntry("export data", name, name)]
        do {
            try await database.commit(BlogTransaction(steps).charged(to: name).essential)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }
}

extension SessionService {
    package var identity: IdentityChecks { IdentityChecks(sessions: self) }
}
