import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

extension SessionService {
    package func password(ofApplicant name: AccountName) async throws -> PasswordHash? {
        let found = try await server.read(
            Applicant.template(named: name), from: BlogSpaces.credentials, timeout: .none, consistency: .linearizable)
        guard case .list(let fields)? = Applicant.passwordLayout.row(found.tuple)?[.hash] else { return nil }
        return PasswordHash(fieldsAfterKey: fields)
    }

    /// The error for a name without an account. Only the right password tells what became of a sign-up.
    func refusal(ofUnknown name: AccountName, password: String) async throws -> BlogError {
        let hash = try await self.password(ofApplicant: name)
        guard try await passwords.check(password, against: hash), hash != nil else { return .wrongPassword }
        guard try await database.readAll(Applicant.template(named: name), from: BlogSpaces.reports).isEmpty else {
            return isWaiting
        }
        return BlogError(.notAllowed, database.withContact([Phrase("Your sign-up was not approved.")]))
    }

    /// Tells an applicant's app to wait. After a 401, it would drop its token.
    func checkApproval(ofToken digest: TokenDigest) throws {
        if index.read({ $0.moderation.hasApplicant(withSession: digest) }) { throw isWaiting }
    }

    private var isWaiting: BlogError {
        BlogError(.notAllowed, database.withContact([Phrase("Your sign-up is waiting for approval.")]))
    }
}
