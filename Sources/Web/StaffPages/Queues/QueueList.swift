import Localization
import Queues

/// One of the lists on a queue's page, in the order of their tabs.
enum QueueList: String, CaseIterable {
    case failed, waiting, running, later, finished, schedules

    /// The first list that has jobs.
    init(mostUrgentOf queue: QueueOverview) {
        self =
            queue.failed > 0
            ? .failed
            : queue.waiting > 0 ? .waiting : queue.running > 0 ? .running : queue.later > 0 ? .later : .finished
    }

    func label(_ say: Language) -> String {
        switch self {
        case .failed: say("Failed")
        case .waiting: say("Waiting")
        case .running: say("Running")
        case .later: say("Later")
        case .finished: say("Recently finished")
        case .schedules: say("Schedules")
        }
    }
}
