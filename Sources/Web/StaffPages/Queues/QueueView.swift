import Localization
import Microblog
import Queues
import WebPages

/// The page of one queue.
struct QueueView: FramedView {
    struct Status: Encodable, Sendable {
        /// The class of the box; empty if all is well.
        var style = ""
        var heading: String
        var text: String

        /// A worker's report outlives it by a minute. So while jobs wait, only a running job shows that somebody works.
        init(_ queue: QueueOverview, workers: Int, _ say: Language) {
            let hasWork = queue.waiting + queue.dueSchedules > 0
            if queue.isPaused {
                (style, heading) = ("degraded", say("Paused"))
                text = say("Workers take no jobs until you resume the queue.")
            } else if queue.running == 0, workers == 0 {
                (style, heading) = (hasWork ? "lost" : "degraded", say("No worker"))
                text = say("No worker has reported in the last minute. Jobs wait until one starts.")
            } else if queue.running == 0, queue.waiting > 0 {
                (style, heading) = ("degraded", say("Waiting"))
                text = say("Jobs are waiting, but no worker is running one right now.")
            } else {
                (heading, text) = (say("Open"), say("Workers take jobs as they come."))
            }
        }
    }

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
    var status: Status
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
