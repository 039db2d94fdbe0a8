import ByteCoding
import TupleSpace

/// Writes each change of a policy or token to the log of the server that was asked for it. Commands reach a server only through
/// `ClientRequests` and `LocalTupleStore`, and both call this.
struct RightsLog: Sendable {
    var write: @Sendable (String) -> Void = { _ in }

    /// The line for an operation; nil unless it changes rights. It names tokens by the prefix that `starling admin token revoke` takes.
    static func line(for operation: Operation, by credential: Credential) -> String? {
        func name(_ digest: TokenDigest) -> String { "token \(digest.text.prefix(8))" }
        let change: String
        switch operation {
        case .setPolicy(let space, let policy):
            let target = space.isEmpty ? "the default policy" : "the policy of the space \(space)"
            change = "\(policy == nil ? "removed" : "set") \(target)"
        case .setToken(let token):
            let roles = token.roles.isEmpty ? "" : " as \(token.roles.joined(separator: ", "))"
            change = "created \(name(token.digest)) for \(token.user)\(roles)"
        case .removeToken(let digest): change = "revoked \(name(digest))"
        case .keyed(_, _, let inner): return line(for: inner, by: credential)
        default: return nil
        }
        return switch credential {
        case .token(let digest): "rights: \(name(digest)) \(change)"
        case .user(let user): "rights: \(user) \(change)"
        case .operator: "rights: an operator or a server \(change)"
        case .anonymous: "rights: a caller without a token \(change)"
        }
    }

    /// The same for an encoded operation. Only the rare ones that may change rights are decoded.
    static func line(forEncoded operation: UnsafeRawBufferPointer, by credential: Credential) -> String? {
        guard Operation.mayAdminister(encoded: operation) else { return nil }
        var reader = ByteReader(operation)
        // The state machine refuses a malformed operation, so it changes nothing.
        return (try? Operation(from: &reader)).flatMap { line(for: $0, by: credential) }
    }

    func record(_ operation: Operation, by credential: Credential, _ reply: Reply) {
        if case .done = reply, let line = Self.line(for: operation, by: credential) { write(line) }
    }
}
