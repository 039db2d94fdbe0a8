#if !TLS
import OutgoingHTTP

/// Replaces `WebPush` in builds without TLS, which push nothing.
public struct WebPush: Sendable {
    public static let textBytes = 0

    public init?(clusterSecret: [UInt8]) { return nil }

    public static func isKey(_ bytes: [UInt8]) -> Bool { false }

    public var publicKey: String { preconditionFailure("nobody has one") }

    public func request(
        _ text: [UInt8], named name: String, to receiver: PushReceiver, from sender: OutgoingURL?, now: UInt64
    ) throws -> OutgoingRequest { preconditionFailure("nobody has one") }

    public func seal(_ token: String, of owner: String) throws -> [UInt8] { preconditionFailure("nobody has one") }
    public func open(_ sealed: [UInt8], of owner: String) -> String? { preconditionFailure("nobody has one") }
}
#endif
