import Microblog
import StarlingCollections

/// The open streams of one kind of client: pages, or apps.
package protocol StreamRecipient: Sendable {
    /// Whether no stream is open. It must be quick, and must not read the index.
    var isEmpty: Bool { get }

    /// Passes a change to the streams that it concerns. It must wait neither for a client nor for a write, so a
    /// recipient holds only a `ReadOnlyBlog`. Each stream does its own slow work.
    func tell(_ change: BlogChange) async

    /// Ends all streams. Their clients connect again, and ask for the current state.
    func endAll()
}

/// The only listener to the microblog's changes on behalf of open streams. So a stream wakes only for a change that concerns it.
package struct StreamDispatcher: Sendable {
    private let view: BlogView
    private let recipients: [any StreamRecipient]

    package init(view: BlogView, recipients: [any StreamRecipient]) {
        self.view = view
        self.recipients = recipients
    }

    /// Runs until the task is cancelled.
    package func run() async {
        var feed = changesWhileListenedTo()
        while true {
            var pace = Pace()
            for await changes in feed {
                for change in changes {
                    for recipient in recipients { await recipient.tell(change) }
                    await pace.step()
                }
            }
            guard !Task.isCancelled else { return }
            // This server missed some changes. Listen again first, so that the streams that replace the old ones miss none.
            feed = changesWhileListenedTo()
            for recipient in recipients { recipient.endAll() }
        }
    }

    /// A stream begins after the changes that came before it, so a server without streams need not wake for any.
    private func changesWhileListenedTo() -> BoundedStream<[BlogChange]> {
        view.changes { [recipients] change in
            // Streams store these numbers themselves. After a post to all members, their commits would fill the feed.
            if case .fact(.record(let record), _) = change, record.kind == .notificationNumbers { return false }
            return recipients.contains { !$0.isEmpty }
        }
    }

    /// Lets other tasks run during a loop over many streams, because the dispatcher shares its threads with writes.
    /// A turn is a time and not a number of streams: on a busy server, the wait for the next turn is the larger cost.
    package struct Pace {
        private static let turn = Duration.milliseconds(1)
        private var turnEnd = ContinuousClock.now + turn

        package init() {}

        package mutating func step() async {
            guard .now > turnEnd else { return }
            await Task.yield()
            turnEnd = .now + Self.turn
        }
    }
}
