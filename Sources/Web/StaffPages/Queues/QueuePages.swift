import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import Queues
import TupleSpace
import WebPages

/// The work queues of programs: jobs that wait, run, come later or have failed. Admins see and change only what their
/// own rights allow. Without accounts, everybody sees what a program without a token may read.
struct QueuePages: PageArea {
    let parts: PageParts

    static func path(of queue: String) -> String? {
        PagePath.component(queue).map { "\(AdminPage.queues.rawValue)/\($0)" }
    }

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.queues.rawValue
        routes.on(.get, path) { context in
            let (viewer, admin) = try await reader(context)
            return try await queuesPage(viewer, admin)
        }
        routes.on(.get, "\(path)/:queue") { context in
            let (viewer, admin) = try await reader(context)
            let query = try context.query(allowing: "list", "from")
            return try await queuePage(context.parameter("queue"), query, viewer, admin, .none)
        }
        addButtons(to: &routes, under: path)
    }

    private func addButtons(to routes: inout Routes, under path: String) {
        func on(
            _ pattern: String,
            _ change: @escaping @Sendable (QueueActions, TupleID, Language) async throws -> String?
        ) {
            routes.on(.post, "\(path)/:queue/\(pattern)") { context in
                let (queue, form) = (context.parameter("queue"), try await Parameters.read(context))
                let query = ["list": form["list"], "from": form["from"]].compactMapValues { $0 }
                return try await forms.answer(
                    context, form, needs: .admin, showing: { try await queuePage(queue, query, $0, $1, $2) }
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

    /// - Returns: the viewer; with `admin`, unless there are no accounts.
    private func reader(_ context: RequestContext) async throws -> (viewer: Viewer, admin: SignedInUser?) {
        guard try await accounts.hasAccounts() else { return (try await viewers.viewer(context), nil) }
        let (viewer, user) = try await viewers.signedIn(context, needs: .admin)
        return (viewer, user)
    }

    private func actions(_ queue: String, _ user: SignedInUser?) async -> QueueActions {
        guard let user else { return QueueActions(queue, of: store.acting(as: .anonymous)) }
        let own = await tupleStore(of: user, for: QueueSpaces(queue).jobs)
        return QueueActions(queue, of: own, admin: store.acting(as: .operator))
    }

    private func queuesPage(_ viewer: Viewer, _ user: SignedInUser?) async throws -> Response {
        var queues: [QueueCounts] = []
        for name in try await QueueActions.names(in: store.acting(as: .operator)) {
            let actions = await actions(name, user)
            do throws(Failure) {
                queues.append(QueueCounts(try await QueueActivity(actions), viewer.say))
            } catch {
                // Leave out the queues that the viewer may not read.
                guard error.code == .notAllowed else { throw error }
            }
        }
        let view = QueuesView(
            frame: await frames.frame(viewer.say("Queues"), at: AdminPage.queues.rawValue, viewer),
            tabs: adminTabs.tabs(.queues, viewer), isAdmin: user != nil,
            queues: queues, hasQueues: !queues.isEmpty)
        return .page(view, template: "queues")
    }

    private func queuePage(
        _ queue: String, _ query: [String: String], _ viewer: Viewer, _ user: SignedInUser?, _ outcome: FormOutcome
    ) async throws -> Response {
        let (say, path, actions) = (viewer.say, Self.path(of: queue) ?? "", await actions(queue, user))
        let activity = try await QueueActivity(actions)
        let (overview, workers) = (activity.overview, activity.workers)
        guard let list = query["list"].map({ QueueList(rawValue: $0) }) ?? QueueList(mostUrgentOf: overview) else {
            throw APIError.malformed("'list' is one of \(QueueList.allCases.map(\.rawValue))")
        }
        let start = try query["from"].map { text in
            guard let start = UInt64(text) else { throw APIError.malformed("'from' is a number") }
            return start
        }
        func address(_ list: QueueList, from start: UInt64? = nil) -> String {
            "\(path)?list=\(list.rawValue)" + (start.map { "&from=\($0)" } ?? "")
        }
        let reader = QueueListReader(actions: actions, overview: overview, clock: clock, say: say)
        let part = try await reader.page(of: list, from: start)
        let view = QueueView(
            frame: await frames.frame(queue, at: path, viewer), tabs: adminTabs.tabs(.queues, viewer),
            problem: outcome.problem, isAdmin: user != nil, path: path, address: address(list, from: start),
            list: list.rawValue, start: start?.description, status: activity.status(say),
            counts: QueueCounts(activity, say), workers: workers.map { .init($0, say) },
            hasWorkers: !workers.isEmpty, unfoldsWorkers: workers.count <= QueueView.unfoldedWorkers,
            lists: QueueList.allCases.map { PageTab(url: address($0), label: $0.label(say), isCurrent: $0 == list) },
            entries: part.entries, isEmpty: part.entries.isEmpty && !part.isCut, isCut: part.isCut,
            offersRetry: user != nil && list == .failed && !part.entries.isEmpty,
            firstURL: start.map { _ in address(list) }, nextURL: part.next.map { address(list, from: $0) },
            hasPages: start != nil || part.next != nil)
        return .page(view, template: "queue", status: outcome.status)
    }
}
