import Base64Coding
import ByteCoding
import Foundation
import Sodium
import ZeroMQ

/// Lets one new server into the cluster without asking an operator a second time. An operator makes the invitation, and one member checks it.
///
/// It is good for one name, and works once: see `UsedInvitations`. It contains no key. Its code is derived from the key that the operator and the
/// member have in common, so the member need not be told of it.
public struct Invitation: Equatable, Sendable {
    /// The new server's name.
    public let name: String
    /// The key of the member that checks the invitation.
    public let member: CurvePublicKey
    /// When the invitation expires, in seconds since 1970.
    public let expires: UInt32
    /// The first bytes of an HMAC-SHA256.
    private let code: [UInt8]

    /// With the time and the key, this makes a multiple of three bytes, so that base64 needs no padding.
    private static let codeBytes = 18
    private static let proofBytes = MemoryLayout<UInt32>.size + codeBytes

    /// - Parameter operator: the keys of the operator who invites.
    /// - Throws: if the member's key is not valid.
    public init(
        _ name: String, through member: CurvePublicKey, by operator: CurveKeyPair, until expires: UInt32
    ) throws(ZeroMQError) {
        let key = SharedKey.make(secretKey: `operator`.secretKey, publicKey: member.bytes)
        guard let key else { throw ZeroMQError("use the key of a member", code: EINVAL) }
        self.init(name: name, member: member, expires: expires, code: Self.code(name, expires, key))
    }

    private init(name: String, member: CurvePublicKey, expires: UInt32, code: [UInt8]) {
        self.name = name
        self.member = member
        self.expires = expires
        self.code = code
    }

    private static func code(_ name: String, _ expires: UInt32, _ key: [UInt8]) -> [UInt8] {
        var writer = ByteWriter()
        writer.write("starling invitation 1")
        writer.write(expires)
        writer.write(name)
        return Array(SHA256.authenticationCode(of: writer.take(), key: key).prefix(codeBytes))
    }

    // MARK: The proof for the member

    /// The proof that follows a request to add the server.
    public var proof: [UInt8] {
        var writer = ByteWriter()
        writer.write(expires)
        return writer.take() + code
    }

    enum Verdict: Equatable {
        case good, expired, wrong
    }

    /// - Parameters:
    ///   - name: the name of the server that asks.
    ///   - keys: the keys of the member that checks the invitation.
    ///   - now: seconds since 1970.
    static func judge(
        _ proof: [UInt8], of name: String, _ keys: CurveKeyPair, operators: [CurvePublicKey], now: UInt64
    ) -> Verdict {
        guard proof.count == proofBytes else { return .wrong }
        let (expires, shown) = (number(proof.prefix(4)), proof.dropFirst(4))
        let isKnown = operators.contains { inviting in
            guard let key = SharedKey.make(secretKey: keys.secretKey, publicKey: inviting.bytes) else { return false }
            return ConstantTime.areEqual(code(name, expires, key), shown)
        }
        guard isKnown else { return .wrong }
        return now < expires ? .good : .expired
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> UInt32 {
        bytes.reversed().reduce(0) { $0 << 8 | UInt32($1) }
    }

    // MARK: As text

    /// The text to paste on the new machine: `b@10.0.0.1:7460/…`, with base64url after the slash.
    /// - Parameter address: the address at which the member listens for clients.
    public func text(at address: String) -> String {
        "\(name)@\(address)/\(Base64URL.encode(member.bytes + proof))"
    }

    /// Nil unless the text is a complete invitation.
    public static func read(_ text: String) -> (invitation: Invitation, address: Endpoint)? {
        let halves = text.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard halves.count == 2, PlannedServer.isValid(name: halves[0]), let slash = halves[1].lastIndex(of: "/"),
            let address = Endpoint(String(halves[1][..<slash])), address.port > 0
        else { return nil }
        let code = halves[1][halves[1].index(after: slash)...]
        guard let bytes = Base64URL.decode(String(code)), bytes.count == 32 + proofBytes,
            let member = CurvePublicKey(bytes: Array(bytes.prefix(32)))
        else { return nil }
        let invitation = Invitation(
            name: halves[0], member: member, expires: number(bytes[32..<36]), code: Array(bytes.dropFirst(36)))
        return (invitation, address)
    }
}
