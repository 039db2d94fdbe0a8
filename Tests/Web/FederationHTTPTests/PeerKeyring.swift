import Dispatch
import Federation
import Synchronization
import TestReceiver
import TupleJSON

@testable import TestGateway

/// The keys of our actors as the mock's instances have stored them.
final class PeerKeyring: Sendable {
    struct Holder: Hashable {
        var host: String
        var actor: String
    }

    /// The running server, from which keys are fetched.
    let site = Mutex<RawClient?>(nil)
    let keys = Mutex<[Holder: String]>([:])
    private let keepsFirstKey: Bool

    init(keepsFirstKey: Bool) { self.keepsFirstKey = keepsFirstKey }

    /// Blocks the connection's thread while it fetches a key.
    /// - Returns: the actor who has signed the request; nil if the signature is missing or wrong.
    func signer(of request: Receiver.Request, at host: String) -> String? {
        guard let signature = request.header("Signature").flatMap({ RequestSignature($0) }) else { return nil }
        let holder = Holder(host: host, actor: String(signature.keyID.prefix { $0 != "#" }))
        let signed = SignedRequest(request.method, request.target, headers: request.headers, body: request.body)
        func isValid() -> Bool? {
            keys.withLock { $0[holder] }.map { signature.isValid(for: signed, by: $0, host: host) }
        }
        if let isValid = isValid(), isValid || keepsFirstKey { return isValid ? holder.actor : nil }
        let done = DispatchSemaphore(value: 0)
        Task {
            if let key = await publishedKey(of: holder.actor) {
                keys.withLock { if !keepsFirstKey || $0[holder] == nil { $0[holder] = key } }
            }
            done.signal()
        }
        done.wait()
        return isValid() == true ? holder.actor : nil
    }

    /// Takes the key from an actor's `Update` of itself, and ignores other activities.
    func learn(from activity: JSON, at host: String) {
        let actor = activity.value(at: "actor")
        guard activity.has(["type": "Update", "object.id": actor]) else { return }
        keys.withLock { $0[Holder(host: host, actor: actor)] = activity.value(at: "object.publicKey.publicKeyPem") }
    }

    /// Nil if the site does not serve the actor now.
    func publishedKey(of actor: String) async -> String? {
        let (client, path) = (site.withLock { $0 }, String(actor.dropFirst(InstanceMock.origin.count)))
        guard let reply = try? await client?.get(path, headers: documentHeaders) else { return nil }
        return Documents.parse(Array(reply.body.utf8))?["publicKey"]?["publicKeyPem"]?.string
    }
}
