/// Policies and tokens.
struct RightsTable: Sendable {
    private(set) var policies: [UInt16: Policy] = [:]
    /// The policy of all spaces that have none of their own.
    private(set) var fallback: Policy?
    private(set) var tokens: [TokenDigest: TokenRecord] = [:]

    /// Whether there is any policy. Without one, nothing is forbidden.
    var hasPolicies: Bool { fallback != nil || !policies.isEmpty }

    /// - Parameter space: nil if the space does not exist.
    func policy(of space: UInt16?) -> Policy? { space.flatMap { policies[$0] } ?? fallback }

    /// - Parameter space: nil for the policy of all spaces that have none of their own.
    mutating func set(_ policy: Policy?, for space: UInt16?) {
        if let space { policies[space] = policy } else { fallback = policy }
    }

    mutating func set(_ token: TokenRecord) { tokens[token.digest] = token }

    /// - Returns: whether there was such a token.
    mutating func remove(_ digest: TokenDigest) -> Bool { tokens.removeValue(forKey: digest) != nil }
}
