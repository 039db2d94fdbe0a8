import Microblog
import TupleSpace

/// The microblog as a `StreamRecipient` may use it. Every write is asynchronous, and the only asynchronous function
/// here reads this server's own data. So no stream waits for another one's commit.
package struct ReadOnlyBlog: Sendable {
    private let microblog: Microblog

    package init(_ microblog: Microblog) { self.microblog = microblog }

    package func ask<Answer>(_ question: (Microblog) -> Answer) -> Answer { question(microblog) }

    /// Nil if the post is gone, if the reader may not see it, or if this server cannot read it now.
    package func status(_ id: TupleID, for reader: Reader?) async -> Status? {
        try? await microblog.timelines.statuses([id], for: reader).first
    }
}
