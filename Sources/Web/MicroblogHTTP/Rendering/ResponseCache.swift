import HTTPServer
import HTTPMessages
import StarlingCollections
import Synchronization

/// The key of a response in `ResponseCache`.
package struct AnswerAddress: Hashable, Sendable {
    /// The URL with its whole query, however long, so that nobody gets the response of another address.
    private let url: String
    private let language: String
    /// Such a page names the other servers.
    private let isLocal: Bool

    /// - Parameter language: the response's language, if it exists in several.
    package init(_ context: RequestContext, language: String = "") {
        let uri = context.request.uri
        url = "\(context.origin.baseURL)\(uri.path)?\(uri.query ?? "")"
        self.language = language
        isLocal = context.isLocal
    }

    fileprivate var byteCount: Int { url.utf8.count }
}

/// Keeps responses to people who are not signed in. A response is used only while the microblog's index has not changed since the response was
/// begun. So nobody sees posts that were edited, deleted or closed meanwhile.
package final class ResponseCache<Answer: Sendable>: Sendable {
    private struct Entries {
        var revision: UInt64 = 0
        var answers: ByteCache<AnswerAddress, (answer: Answer, end: ContinuousClock.Instant)>
    }

    /// Responses contain the time and the list of servers, so they are kept only briefly.
    private let lifetime = Duration.seconds(5)
    private let entries: Mutex<Entries>

    package init(byteLimit: Int) {
        entries = Mutex(Entries(answers: ByteCache(limit: byteLimit)))
    }

    /// - Parameter revision: the index's current revision.
    package func answer(at address: AnswerAddress, revision: UInt64) -> Answer? {
        let found = entries.withLock { entries in
            entries.revision == revision ? entries.answers.value(for: address) : nil
        }
        guard let found, found.end > .now else { return nil }
        return found.answer
    }

    /// - Parameter revision: the index's revision before any data of the response was read.
    /// - Parameter bytes: the memory of the response's body.
    package func keep(_ answer: Answer, bytes: Int, at address: AnswerAddress, revision: UInt64) {
        // The headers take some memory, too, and their links to other pages repeat the address twice.
        let bytes = bytes + 2_000 + 3 * address.byteCount
        entries.withLock { entries in
            if revision > entries.revision {
                entries.revision = revision
                entries.answers.removeAll()
            }
            guard revision == entries.revision else { return }
            entries.answers.set((answer, .now + lifetime), for: address, bytes: bytes)
        }
    }
}
