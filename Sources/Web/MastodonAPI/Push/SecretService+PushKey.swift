import Microblog
import WebPush

extension SecretService {
    /// The public key by which push services recognize this cluster.
    func pushKey() async throws -> String { WebPush(clusterSecret: try await current())?.publicKey ?? "" }

    /// The same, as far as this server knows it. It is nil before there are accounts.
    var knownPushKey: String? { knownCurrent.flatMap(WebPush.init)?.publicKey }
}
