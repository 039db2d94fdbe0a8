import Foundation
import RecordCoding
import Sodium
import TupleSpace

/// A stored password: its scrypt hash (RFC 7914). Each guess costs an attacker as much memory as it costs us.
package struct PasswordHash: Equatable, Sendable {
    /// The parameters log2 N, r and p of scrypt.
    package struct Cost: Equatable, Sendable {
        var rounds: Int
        var blockSize = 8
        var parallelism = 1

        package init(rounds: Int, blockSize: Int = 8, parallelism: Int = 1) {
            self.rounds = rounds
            self.blockSize = blockSize
            self.parallelism = parallelism
        }
    }

    var cost: Cost
    package var salt: [UInt8]
    var hash: [UInt8]

    package init(_ password: String, cost: Cost) throws {
        self.cost = cost
        salt = RandomBytes.make(16)
        hash = try Self.derive(password, salt, cost)
    }

    package func matches(_ password: String) throws -> Bool {
        ConstantTime.areEqual(hash, try Self.derive(password, salt, cost))
    }

    private static func derive(_ password: String, _ salt: [UInt8], _ cost: Cost) throws -> [UInt8] {
        // Normalize the text, because keyboards encode the same character differently.
        let text = password.precomposedStringWithCompatibilityMapping
        return try Scrypt.key(
            from: Array(text.utf8), salt: salt, byteCount: 32, rounds: 1 << cost.rounds, blockSize: cost.blockSize,
            parallelism: cost.parallelism)
    }

    /// The fields of an account's `PasswordRecord`.
    package func fields(key: String) -> [Value] {
        PasswordRecord.layout.fields {
            switch $0 {
            case .key: .string(key)
            case .rounds: .int(Int64(cost.rounds))
            case .blockSize: .int(Int64(cost.blockSize))
            case .parallelism: .int(Int64(cost.parallelism))
            case .salt: .bytes(salt)
            case .hash: .bytes(hash)
            }
        }
    }

    /// The same without the leading key, as an applicant's record holds them.
    var fieldsAfterKey: [Value] { Array(fields(key: "").dropFirst()) }

    package init?(fieldsAfterKey: [Value]) { self.init([.null] + fieldsAfterKey) }

    package init?(_ fields: [Value]) {
        guard let row = PasswordRecord.layout.row(fields), let rounds = row[.rounds].int, (1...24).contains(rounds),
            let blockSize = row[.blockSize].int, (1...64).contains(blockSize), let parallelism = row[.parallelism].int,
            (1...16).contains(parallelism), let salt = row[.salt].bytes, let hash = row[.hash].bytes, hash.count == 32
        else { return nil }
        cost = Cost(rounds: rounds, blockSize: blockSize, parallelism: parallelism)
        self.salt = salt
        self.hash = hash
    }
}

extension PasswordHash {
    /// The record of an account without a password. Deletions, restores and second factors then need no special case.
    /// - Parameter key: a secret of the browser that creates the account. The salt follows from it.
    package init(unsetBy key: String) {
        self.init(cost: Cost(rounds: 1))
        salt = Array(SHA256.hash("no password:\(key)").prefix(16))
    }

    /// Whether any password matches.
    package var isSet: Bool { hash.contains { $0 != 0 } }

    /// A hash that no password has.
    package init(cost: Cost) {
        self.cost = cost
        salt = []
        hash = [UInt8](repeating: 0, count: 32)
    }
}
