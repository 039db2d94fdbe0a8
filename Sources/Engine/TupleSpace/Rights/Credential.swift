/// The sender of a command or query, as far as a server knows them. The state machine decides which user that is, and what they may do.
public enum Credential: Hashable, Sendable {
    case anonymous
    /// The sender has the token with this digest.
    case token(TokenDigest)
    /// The sender's key belongs to an operator, according to the servers' plan files. Operators have the rights of the role `admin`.
    case `operator`
    /// A user whom the server itself has authenticated. They have no roles.
    case user(String)

    /// The credential as it stands in a command.
    public var text: String {
        switch self {
        case .anonymous: ""
        case .token(let digest): String(UnicodeScalar(Self.tokenMark)) + digest.text
        case .operator: String(UnicodeScalar(Self.operatorMark))
        case .user(let name): name
        }
    }

    /// The user name that servers use for work that no user may do. It cannot be an account's name, because those have no hyphens.
    public static let serverName = "starling-server"

    /// A server that works for a user. It has the servers' rights, but what it stores must fit into that user's shares, and counts against them.
    /// This needs `FeatureLevels.payers`. No client can send it, because it is no valid name.
    package static func server(chargingTo user: String) -> Credential { .user(payerMark + user) }

    /// Whether a credential, as it stands in a command, has the servers' rights.
    package static func isServer(_ text: String) -> Bool {
        text == serverName || text.utf8.starts(with: payerMark.utf8)
    }

    /// The user whom `server(chargingTo:)` names; nil for any other credential.
    static func payer(in credential: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard credential.first == operatorMark, credential.starts(with: payerMark.utf8) else { return nil }
        return UnsafeRawBufferPointer(rebasing: credential[payerMark.utf8.count...])
    }

    /// Whether a credential stands for an `Identity`. Any other one is a user's name, even if it begins with the operators' mark.
    static func hasIdentity(_ credential: UnsafeRawBufferPointer) -> Bool {
        credential.first == tokenMark
            || credential.first == operatorMark && (credential.count == 1 || payer(in: credential) != nil)
    }

    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        Array(text.utf8).withUnsafeBytes(body)
    }

    // No user's name begins with one of these marks.
    static let tokenMark = UInt8(ascii: "#")
    static let operatorMark = UInt8(ascii: "!")
    private static let payerMark = "!for "
}

/// The SHA-256 of a token, in 64 lower-case hexadecimal digits. The cluster never sees the token itself.
public struct TokenDigest: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let text: String

    /// Returns nil unless the text is 64 lower-case hexadecimal digits.
    public init?(_ text: String) {
        var text = text
        guard let digest = text.withUTF8({ Self(digits: UnsafeRawBufferPointer($0)) }) else { return nil }
        self = digest
    }

    init?(digits: UnsafeRawBufferPointer) {
        // Counting needs no branch, and the processor cannot predict one on random digits.
        guard digits.count == 64, digits.reduce(0, { $0 &+ (Self.isDigit($1) ? 1 : 0) }) == 64 else { return nil }
        text = String(decoding: digits, as: UTF8.self)
    }

    /// Returns nil unless there are 32 bytes.
    public init?(sha256 bytes: some Sequence<UInt8>) { self.init(hash: Array(bytes)) }

    /// Not generic, because every request needs a digest, and other modules cannot specialize this code.
    private init?(hash bytes: [UInt8]) {
        guard bytes.count == 32 else { return nil }
        text = String(unsafeUninitializedCapacity: 64) { digits in
            for (offset, byte) in bytes.enumerated() {
                (digits[2 * offset], digits[2 * offset + 1]) = (Self.digit(byte >> 4), Self.digit(byte & 15))
            }
            return 64
        }
    }

    private static func digit(_ half: UInt8) -> UInt8 {
        half + (half < 10 ? UInt8(ascii: "0") : UInt8(ascii: "a") - 10)
    }

    public static func < (a: Self, b: Self) -> Bool { a.text.precedesInUTF8(b.text) }
    public var description: String { text }

    private static func isDigit(_ byte: UInt8) -> Bool {
        byte &- UInt8(ascii: "0") < 10 || byte &- UInt8(ascii: "a") < 6
    }
}

/// The user and the roles that belong to a token. Every server has this record until an admin removes the token.
public struct TokenRecord: Equatable, Sendable {
    public var digest: TokenDigest
    /// The user whose token it is.
    public var user: String
    /// Sorted by their UTF-8 bytes, without duplicates.
    public var roles: [String]

    public init(digest: TokenDigest, user: String, roles: [String] = []) {
        self.digest = digest
        self.user = user
        self.roles = Set(roles).sorted { $0.precedesInUTF8($1) }
    }

    /// The role of those who may set every policy and every token.
    public static let adminRole = "admin"

    /// Why the record is invalid; nil if it is valid.
    public func problem() -> String? {
        if let problem = Self.problem(inName: user) { return "a user's name \(problem)" }
        if let role = roles.first(where: { Self.problem(inName: $0) != nil }) {
            return "a role's name \(Self.problem(inName: role) ?? "")"
        }
        if roles.count > Limits.rolesPerToken { return "a token has at most \(Limits.rolesPerToken) roles" }
        let isOrdered = zip(roles, roles.dropFirst()).allSatisfy { $0.precedesInUTF8($1) }
        return isOrdered ? nil : "a token's roles ascend, each once"
    }

    /// Why a name is invalid for a user or a role; nil if it is valid.
    public static func problem(inName name: String) -> String? {
        guard SpaceName.isValid(name), let first = name.utf8.first else {
            return "has 1 to \(Limits.spaceNameBytes) bytes of UTF-8 and no control characters"
        }
        if first == Credential.tokenMark || first == Credential.operatorMark {
            return "begins neither with # nor with !"
        }
        return nil
    }
}
