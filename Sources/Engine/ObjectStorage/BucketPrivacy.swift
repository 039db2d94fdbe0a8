import Blobs
import OutgoingHTTP
import Sodium
import Synchronization

/// Finds out whether strangers can read a bucket, by asking as they would: without a key, for its list and for some harmless files.
///
/// Services describe their access rules in different ways, and most keys may not read those rules.
public final class BucketPrivacy: Sendable {
    /// A result is good for so long.
    private static let lifetime = Duration.seconds(90)

    private let client: BucketClient
    private let probes: [String]
    private let content: [UInt8]
    private let last = Mutex<(isPublic: Bool, time: ContinuousClock.Instant)?>(nil)

    /// - Parameter probes: the names of the harmless files. Missing ones are written with `content`.
    public convenience init(of files: BucketFiles, probes: [String], content: [UInt8]) {
        self.init(files.client, probes: probes, content: content)
    }

    init(_ client: BucketClient, probes: [String], content: [UInt8]) {
        (self.client, self.probes, self.content) = (client, probes, content)
    }

    /// The last result.
    var wasPublic: Bool { last.withLock { $0?.isPublic ?? false } }

    var refusal: BlobFailure {
        BlobFailure(
            .unavailable,
            "Strangers can read \(client.bucket.url) without a key, so nothing is stored there: make the bucket private, or correct \(client.bucket.setting)."
        )
    }

    /// Asks the bucket. If that fails, this is the last result, and the next write reports the failure.
    public func isPublicNow() async -> Bool { (try? await look()) ?? wasPublic }

    /// Throws unless the bucket was found to be private a short time ago, or is now.
    public func require() async throws(BlobFailure) {
        let isKnown = last.withLock { $0.map { !$0.isPublic && .now - $0.time < Self.lifetime } ?? false }
        if !isKnown { try await requireNow() }
    }

    /// - Parameter leavesProbes: false to delete the files that this call has written.
    public func requireNow(leavesProbes: Bool = true) async throws(BlobFailure) {
        if try await look(leavesProbes: leavesProbes) { throw refusal }
    }

    private func look(leavesProbes: Bool = true) async throws(BlobFailure) -> Bool {
        var written: [String] = []
        for name in probes where try await client.get(name) == nil {
            try await client.put(name, content, hash: SHA256.hash(content))
            written.append(name)
        }
        let lists = client.bucket.listings.map { $0.page(of: probes.first ?? "", at: .after("")) }
        var (isPublic, isCertain) = (false, true)
        for url in probes.map({ client.bucket.address(of: $0) }) + lists {
            let reply = try await client.askWithoutKey(url)
            // A proxy may answer with a page for signing in.
            let isList = String(decoding: reply.body, as: UTF8.self).contains("<ListBucketResult")
            isPublic = isPublic || reply.status == 200 && (isList || reply.body == content)
            isCertain = isCertain && reply.status < 500 && reply.status != 429
        }
        // A bucket may refuse deletions, and the files are harmless.
        for name in written where !leavesProbes { try? await client.delete(name) }
        // A busy service says nothing about a bucket that was public.
        let result = isPublic || !isCertain && wasPublic
        last.withLock { $0 = (result, .now) }
        return result
    }
}
