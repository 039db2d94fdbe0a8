import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import Queues
import TupleSpace
import WebPages

/// The work queues of programs: jobs that wait, run, come later or have failed. Admins see and change only what their
/// own rights allow.
struct QueuePages: PageArea {
    private static let shownJobs = 50

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.queues.rawValue
        viewers.onPage(&routes, path, needs: .admin) { try await queuesPage(nil, $1, $2, .none) }
        viewers.onPage(&routes, "\(path)/:queue", needs: .admin) { context, viewer, user in
            try await queuesPage(context.parameter("queue"), viewer, user, .none)
        }
        func on(
            _ pattern: String,
            _ change: @escaping @Sendable (QueueActions, TupleID, Language) async throws -> String?
        ) {
            routes.on(.post, "\(path)/:queue/\(pattern)") { context in
                let queue = context.parameter("queue")
                return try await forms.answer(
                    context, needs: .admin, showing: { try await queuesPage(queue, $0, $1, $2) }
                ) { user, _ in
                    let say = context.language
                    let id = pattern.hasPrefix(":id") ? UInt64(context.parameter("id")) ?? 0 : 0
                    do {
                        if let told = try await change(await actions(queue, user), TupleID(id), say) { return told }
                    } catch let failure as Failure where failure.code == .notAllowed {
                        throw APIError(.unprocessableContent, "invalid", failure.message)
                    }
                    throw APIError(.unprocessableContent, "invalid", say("This job is gone, or already running."))
                }
            }
        }
        @Sendable func keyIsTaken(_ say: Language) -> APIError {
            APIError(.unprocessableContent, "invalid", say("Another job with the same key is waiting or running."))
        }
        on("pause") { actions, _, say in
            try await actions.pause()
            return say("Paused. Workers finish the jobs that they have, and take no others.")
        }
        on("resume") { actions, _, say in
            try await actions.resume()
            return say("Workers take jobs again.")
        }
        on("retry") { actions, _, say in
            let (added, kept) = try await actions.retriedAll()
            guard kept > 0 else { return say("All these jobs are waiting again.") }
            let problem = keyIsTaken(say)
            guard added > 0 else { throw problem }
            let counts = [(say("Waiting"), added), (say("Failed"), kept)].map { "\($0): \(say.number($1))." }
            return (counts + [problem.message]).joined(separator: " ")
        }
        on(":id/retry") { actions, id, say in
            switch try await actions.retried(id) {
            case .added: return say("The job is waiting again.")
            case .keyIsTaken: throw keyIsTaken(say)
            case .isGone: return nil
            }
        }
        on(":id/hurry") { actions, id, say in try await actions.hurry(id) ? say("The job will run now.") : nil }
        on(":id/cancel") { actions, id, say in try await actions.cancel(id) ? say("The job will end in a moment.") : nil
        }
        on(":id/delete") { actions, id, say in try await actions.delete(id) ? say("Job deleted.") : nil }
    }

    /// Acts in the admin's own name, or else with the role `admin`, to which a queue of programs is open.
    private func actions(_ queue: String, _ user: SignedInUser) async -> QueueActions {
        let admin = store.acting(as: .operator)
        let own = store.acting(as: .user(user.name.text))
        let mayRead = (try? await own.count(Template([.any]), in: QueueSpaces(queue).jobs, consistency: .local)) != nil
        return QueueActions(queue, of: mayRead ? own : admin, admin: admin)
    }

    private func isOpenToMembers(_ queue: String) async throws(Failure) -> Bool {
        try await QueueActions(queue, of: store.acting(as: .operator)).isOpenToMembers()
    }

    private func queuesPage(
        _ queue: String?, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async throws -> Response {
        let say = viewer.say
        let path = queue.flatMap(PagePath.component).map { "\(AdminPage.queues.rawValue)/\($0)" }
        var view = QueuesView(
            frame: await frames.frame(queue ?? say("Queues"), at: path ?? AdminPage.queues.rawValue, viewer),
            tabs: adminTabs.tabs(.queues, viewer), problem: outcome.problem)
        if let queue {
            view.queue = try await jobs(queue, path ?? "", user, say)
        } else {
            for name in try await QueueActions.names(in: store.acting(as: .operator)) {
                // Leave out queues that the admin may not read.
                guard let overview = try? await actions(name, user).overview() else { continue }
                view.queues.append(QueuesView.Row(overview, isOpen: try await isOpenToMembers(name), say))
            }
            view.hasQueues = !view.queues.isEmpty
        }
        return .page(view, template: "queues", status: outcome.status)
    }

    private func jobs(
        _ queue: String, _ path: String, _ user: SignedInUser, _ say: Language
    ) async throws(Failure) -> QueuesView.Queue {
        let actions = await actions(queue, user)
        let overview = try await actions.overview()
        let (running, later) = (
            try await actions.running(limit: Self.shownJobs), try await actions.delayed(limit: Self.shownJobs)
        )
        let waiting = try await actions.waiting(limit: Self.shownJobs)
        var failed: [QueuesView.Job] = []
        for job in try await actions.failed(Page(limit: Self.shownJobs, order: .newest)) {
            let traceback = try await actions.state(of: job.id).traceback
            failed.append(
                .init(
                    id: job.id.description, text: job.text.clipped(to: 500), state: job.error,
                    traceback: traceback))
        }
        let finished = try await actions.finished(limit: Self.shownJobs).map { job in
            QueuesView.Job(
                id: job.id, text: job.result.clipped(to: 500),
                state: say.time(clock.time(of: job.record), now: clock.now))
        }
        let workers = try await actions.workers()
        let isOpen = try await isOpenToMembers(queue)
        func job(_ job: ListedJob, _ state: String) -> QueuesView.Job {
            .init(id: job.id.description, text: job.text.clipped(to: 500), state: state)
        }
        return QueuesView.Queue(
            path: path, isPaused: overview.isPaused,
            running: running.map { one in
                job(one, [one.worker ?? "", one.progress].filter { !$0.isEmpty }.joined(separator: ": "))
            },
            failed: failed,
            waiting: waiting.map { job($0, $0.priority == .normal ? "" : QueuesView.word($0.priority, say)) },
            later: later.map { one in
                job(one, say.span(one.secondsLeft ?? 0))
            },
            finished: finished, workerCount: say.number(workers.count),
            workers: workers.prefix(Self.shownJobs).map { QueuesView.Worker($0, say) },
            counts: QueuesView.Row(overview, isOpen: isOpen, say))
    }
}

struct QueuesView: FramedView {
    struct Row: Encodable, Sendable {
        var name: String
        var url: String?
        var waiting: String
        var running: String
        var later: String
        var failed: String
        var hasFailed: Bool
        var isPaused: Bool
        /// Whether every member of the site can use the queue.
        var isOpen: Bool

        init(_ queue: QueueOverview, isOpen: Bool, _ say: Language) {
            self.isOpen = isOpen
            name = queue.name
            url = PagePath.component(queue.name).map { "\(AdminPage.queues.rawValue)/\($0)" }
            waiting = say.number(Int(clamping: queue.waiting))
            running = say.number(queue.running)
            later = say.number(queue.later)
            failed = say.number(Int(clamping: queue.failed))
            hasFailed = queue.failed > 0
            isPaused = queue.isPaused
        }
    }

    struct Job: Encodable, Sendable {
        var id: String
        var text: String
        /// The job's worker, the time until it is due, or its error.
        var state: String
        var traceback: String?
    }

    struct Worker: Encodable, Sendable {
        var name: String
        var state: String

        init(_ worker: ListedWorker, _ say: Language) {
            name = worker.name.clipped(to: 500)
            state = worker.jobs == 0 ? say("Idle") : "\(say("Running")): \(say.number(worker.jobs))"
        }
    }

    struct Queue: Encodable, Sendable {
        var path: String
        var isPaused: Bool
        var running: [Job]
        var failed: [Job]
        var waiting: [Job]
        var later: [Job]
        var finished: [Job]
        var workerCount: String
        var workers: [Worker]
        var counts: Row
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var queues: [Row] = []
    var hasQueues = false
    /// Nil on the page that lists all queues.
    var queue: Queue?

    static func word(_ priority: JobPriority, _ say: Language) -> String {
        switch priority {
        case .high: say("high priority")
        case .normal: say("normal priority")
        case .low: say("low priority")
        }
    }
}
