import Localization
import Microblog
import Queues
import WebPages

/// The page of one queue.
struct QueueView: FramedView {
    struct Worker: Encodable, Sendable {
        var name: String
        var state: String

        init(_ worker: ListedWorker, _ say: Language) {
            name = worker.name.clipped(to: Entry.characters)
            state = worker.jobs == 0 ? say("Idle") : "\(say("Running")): \(say.number(worker.jobs))"
        }
    }

    struct Time: Encodable, Sendable {
        var iso: String
        var readable: String
        var relative: String
    }

    struct Button: Encodable, Sendable {
        /// The last part of the form's address.
        var verb: String
        var label: String
        var isPlain: Bool
    }

    /// A job, a result or a schedule.
    struct Entry: Encodable, Sendable {
        static let characters = 500

        var id: String?
        var text: String
        /// When the job came into its state.
        var since: Time?
        /// The name of a schedule.
        var name: String?
        var details: [String] = []
        var error: String?
        var traceback: String?
        var buttons: [Button] = []

        init(id: String?, text: String, since: Time?) {
            self.id = id?.clipped(to: Self.characters)
            self.text = text.clipped(to: Self.characters)
            self.since = since
        }
    }

    /// More workers than these are folded away, so that the jobs stay in sight.
    static let unfoldedWorkers = 4

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var isAdmin: Bool
    var path: String
    /// This page of this list, to which the buttons lead back.
    var address: String
    /// The parts of that address, for a button that fails.
    var list: String
    var start: String?
    var status: QueueActivity.Status
    var counts: QueueCounts
    var workers: [Worker]
    var hasWorkers: Bool
    var unfoldsWorkers: Bool
    var lists: [PageTab]
    var entries: [Entry]
    var isEmpty: Bool
    var isCut: Bool
    var offersRetry: Bool
    var firstURL: String?
    var nextURL: String?
    var hasPages: Bool
}
