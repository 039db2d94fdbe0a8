import Federation
import Microblog
import StarlingCollections
import Synchronization
import TupleSpace

/// Finds out who asks for documents, for sites that require signed fetches (authorized fetch).
///
/// Usually the other instance's instance actor signs these requests. It is not stored in the cluster, so it is kept in
/// memory.
final class KnownSigners: Sendable {

    private let microblog: Microblog
    private let client: FederationClient
    /// The signers by the ids of their keys.
    private let signers: Mutex<ByteCache<String, RemotePerson>>

    init(microblog: Microblog, client: FederationClient, cacheBytes: Int) {
        self.microblog = microblog
        self.client = client
        signers = Mutex(ByteCache(limit: cacheBytes))
    }

    /// - Parameter date: the header `Date` in seconds since 1970; nil if it is missing or cannot be read.
    /// - Returns: the status of the refusal; nil if the sender may have documents.
    func check(_ request: SignedRequest, date: UInt64?, at site: SiteAddress) async -> Int? {
        let key = request.signature?.keyID ?? ""
        var check = SignerCheck(
            request, at: site, date: date, now: microblog.clock.now.milliseconds,
            remembered: signers.withLock { $0.value(for: key) }
        )
        var step = check.begin(microblog.federation)
        while case .fetch(let fetch) = step {
            step = check.resume(await client.get(fetch, at: site), microblog.federation)
        }
        switch step {
        case .answer(let status): return status
        case .fetch: return 503
        case .signed(let signer):
            let bytes = key.utf8.count + 2 * signer.fields.reduce(0) { $0 + $1.encodedByteCount }
            _ = signers.withLock { $0.set(signer, for: key, bytes: bytes) }
            return nil
        }
    }
}
