import BlogModel
import BlogStore
import Foundation
import TupleSpace

/// Derives user names for newcomers, who then need not choose or remember one.
package struct UserNames: BlogService {
    package let database: BlogDatabase

    /// Leaves room for a number.
    private static let length = 26
    /// Latin letters that do not decompose into a base and an accent.
    private static let plainLetters: [Character: String] = [
        "ß": "ss", "æ": "ae", "œ": "oe", "ø": "o", "ł": "l", "đ": "d", "ð": "d", "þ": "th", "ı": "i",
    ]

    /// `Hilde Müller` becomes `hilde_muller`, and `ann.lee@example.org` becomes `ann_lee`.
    /// - Returns: nil if nothing is left, or the name is reserved.
    package static func derived(from text: String) -> AccountName? {
        let letters = String(text.prefix(200).drop { $0 == "@" }.prefix { $0 != "@" }).lowercased().map {
            plainLetters[$0] ?? String($0)
        }.joined()
            .decomposedStringWithCompatibilityMapping.unicodeScalars.filter { $0.isASCII && $0 != "'" }
        let words = String(letters).split { !$0.isLetter && !$0.isNumber }
        let name = AccountName(String(words.joined(separator: "_").prefix(length)))
        return words.isEmpty || StaffNames.contains(name) ? nil : name
    }

    /// A free name, with a number if necessary.
    /// - Parameter secret: if a form is sent again, this finds the name that it got the first time.
    package func free(like text: String, for secret: NewSecret) async throws -> AccountName {
        let base = Self.derived(from: text)?.text ?? "member"
        for number in 1...20 {
            let name = AccountName(number == 1 ? base : "\(base)\(number)")
            if try await isFree(name) { return name }
            guard case .none(let key) = secret else { continue }
            let own = Template(exactly: PasswordHash(unsetBy: key).fields(key: name.key))
            if try await server.count(own, in: BlogSpaces.credentials).count > 0 { return name }
        }
        return AccountName("\(base)\(Int.random(in: 100_000...999_999))")
    }

    package func isFree(_ name: AccountName) async throws -> Bool {
        guard try await server.count(Account.template(named: name), in: BlogSpaces.accounts).count == 0 else {
            return false
        }
        return try await server.count(Applicant.template(named: name), in: BlogSpaces.reports).count == 0
    }
}

extension AccountService {
    package var userNames: UserNames { UserNames(database: database) }
}
