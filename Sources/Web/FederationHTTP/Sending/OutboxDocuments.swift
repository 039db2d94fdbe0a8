import Federation
import HTTPServer
import Microblog
import StarlingCollections
import TupleJSON
import TupleSpace

/// The documents that are being sent. Each is made once for all recipients.
actor OutboxDocuments {
    /// Posts may be edited or closed, so a later try gets a new document.
    private static let memory = Duration.seconds(10)
    /// How old a post may become while its server resolves the unknown actors that it mentions.
    private static let timeout = TimeSpan.seconds(3)

    /// A profile contains the site's key. A copy from before a replacement would give instances the old key back.
    private struct Version: Hashable {
        var entry: TupleID
        var key: TupleID?
    }

    private let documents: SiteDocuments
    private var running: [Version: Task<[UInt8]?, any Error>] = [:]
    private var made = ByteCache<Version, (document: [UInt8]?, end: ContinuousClock.Instant)>(
        limit: GatewayLimits.outgoingDocumentBytes)

    init(_ documents: SiteDocuments) { self.documents = documents }

    /// - Returns: nil if there is nothing to send any more.
    func document(of entry: OutboxEntry) async throws -> [UInt8]? {
        let now = ContinuousClock.now
        let version = Version(entry: entry.id, key: documents.microblog.federationKeys.currentID)
        if let known = made.value(for: version), known.end > now { return known.document }
        if let task = running[version] { return try await task.value }
        let task = Task { [documents] in
            try await waitForMentions(in: entry)
            return try await documents.bytes(of: entry)
        }
        running[version] = task
        defer { running[version] = nil }
        let document = try await task.value
        made.set((document, now + Self.memory), for: version, bytes: document?.count ?? 0)
        return document
    }

    /// Other instances accept a post only once. An actor who is missing from the document would never learn of the
    /// mention.
    private func waitForMentions(in entry: OutboxEntry) async throws {
        let (outbox, post) = (documents.microblog.outbox, entry.object)
        let end = WallTime(milliseconds: entry.id.milliseconds) + Self.timeout
        guard [.post, .edit].contains(entry.action), entry.to.isEmpty, documents.microblog.clock.now < end,
            try await outbox.publicPost(post, isSent: true) != nil
        else { return }
        for _ in 0..<30 where documents.microblog.clock.now < end && !outbox.unknownPeople(in: post).isEmpty {
            // Another server may find them, too, so no task here tells when they are known.
            try await Task.sleep(for: .milliseconds(100))
        }
    }
}
