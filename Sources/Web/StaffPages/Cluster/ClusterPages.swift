import ClusterStatus
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import Sodium
import WebPages

/// The cluster page.
struct ClusterPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/cluster") { context in
            let query = try context.query(allowing: "done", "server", "seal")
            return try await clusterPage(context, notice: try await done(query, context))
        }
        routes.on(.get, "/cluster/figures") { context in
            _ = try context.query()
            let viewer = try await viewers.insider(context)
            let frame = await frames.frame(viewer.say("Servers"), at: "/cluster/figures", viewer)
            var view = ClusterFiguresView(await cluster.snapshot(), frame, now: clock.now, viewer.say)
            view.showsQueues = viewer.user?.role == .admin || !viewer.hasAccounts
            return .page(view, template: "clusterfigures")
        }
    }

    func clusterPage(_ context: RequestContext, notice: String? = nil) async throws -> Response {
        let viewer = try await viewers.insider(context)
        let frame = await frames.frame(viewer.say("Servers"), at: "/cluster", viewer)
        let isAdmin = viewer.user?.role == .admin
        let isOperator = isAdmin || !viewer.hasAccounts
        var view = ClusterPageView(
            isOperator ? await statusWithFacts() : await cluster.snapshot(), frame, now: clock.now, isAdmin: isAdmin,
            isOperator: isOperator,
            isDemo: webSessions.isDemo, invitesMachines: cluster.invitesMachines, viewer.say)
        view.notice = notice
        if isAdmin {
            let problems = (try? await notifications.pushProblems()) ?? []
            view.pushProblems = problems.map { PushProblemView($0, viewer.say) }
        }
        return .page(view, template: "cluster")
    }

    /// Describes the action in the redirect's query. Returns nil unless the cluster's state confirms it, and the seal shows that this user just did
    /// it.
    private func done(_ query: [String: String], _ context: RequestContext) async throws -> String? {
        guard let kind = query["done"].flatMap(ClusterAction.Kind.init), let name = query["server"],
            let user = try? await webSessions.user(context),
            ConstantTime.areEqual(
                (query["seal"] ?? "").utf8, try await webSessions.seal("\(kind.rawValue) \(name)", for: user).utf8)
        else { return nil }
        let status = await cluster.snapshot()
        let isMember = status.members.contains { $0.name == name }
        let say = context.language
        return switch kind {
        case .lead: status.leader == name ? say("\(name) is the leader now.") : nil
        case .add: isMember ? say("\(name) has been added, and gets a vote as soon as it has caught up.") : nil
        case .promote: isMember ? say("\(name) gets a vote as soon as it has caught up.") : nil
        case .remove: isMember ? nil : say("\(name.prefix(64)) has been removed. You can delete its data directory.")
        }
    }
}
