import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Limits the guessing of an app's six digits, for the whole cluster.
///
/// The limits on wrong passwords are not enough: each server counts alone, and so does each browser that has signed in before.
extension SecondFactorService {
    static func attempts(of name: AccountName) -> Template { CodeAttempt.layout.template([.key: .string(name.key)]) }

    /// Records an attempt before its code is checked, so that parallel guesses count, too. A new password starts a new count.
    /// - Returns: the step that removes the record if the code is right.
    func recordAttempt(by name: AccountName) async throws -> Transaction.Step {
        let space = BlogSpaces.credentials
        guard let password = try await database.readAll(SessionService.credential(of: name), from: space).first
        else { throw BlogError.expiredTicket }
        let known = try await database.usedSlots(Self.attempts(of: name), in: space, period: .days(1))
        for number in 0..<BlogLimits.wrongCodesPerDay {
            let fields = CodeAttempt.fields(
                key: .string(name.key), password: .id(password.id), number: .int(Int64(number)))
            guard !known.contains(fields) else { continue }
            let steps: [Transaction.Step] = [
                .absent(space: space, .init(exactly: fields)),
                .write(fields, to: space, lease: .lasting(.days(1))),
            ]
            do throws(Failure) {
                try await database.submit(BlogTransaction(steps))
                return .remove(credential: Template(exactly: fields))
            } catch {
                guard error.code == .statementFailed else { throw error }
            }
        }
        throw BlogError(
            .tooMany,
            "Too many wrong codes were entered with your password (the limit for a day: \(BlogLimits.wrongCodesPerDay)). Use a recovery code or a passkey, and then change your password."
        )
    }
}
