import Localization
import MicroblogHTTP
import Queues
import WebPages

/// The page that lists all queues.
struct QueuesView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    var isAdmin: Bool
    var queues: [QueueCounts]
    var hasQueues: Bool
}

struct QueueCounts: Encodable, Sendable {
    var name: String
    var url: String?
    var waiting: String
    var running: String
    var later: String
    var failed: String
    var workerCount: String
    /// The reason why the waiting jobs are not being done, or nil.
    var warning: String?
    var isPaused: Bool

    init(_ activity: QueueActivity, _ say: Language) {
        let queue = activity.overview
        name = queue.name
        url = QueuePages.path(of: queue.name)
        waiting = say.number(Int(clamping: queue.waiting))
        running = say.number(queue.running)
        later = say.number(queue.later)
        failed = say.number(Int(clamping: queue.failed))
        workerCount = say.number(activity.workers.count)
        isPaused = queue.isPaused
        warning = activity.needsAttention ? activity.status(say).heading : nil
    }
}
