import ClusterStatus
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The cluster page.
extension ClusterPages {
    func addCluster(to routes: inout Routes) {
        routes.on(.get, "/cluster") { context in
            let query = try context.query(allowing: "done", "server", "seal")
            return try await clusterPage(context, notice: try await done(query, context))
        }
        routes.on(.get, "/cluster/figures") { context in
            _ = try context.query()
            let viewer = await pages.anyViewer(context)
            let frame = await pages.frame(viewer.say("Servers"), at: "/cluster/figures", viewer)
            let view = ClusterFiguresView(await pages.cluster.snapshot(), frame, now: microblog.clock.now, viewer.say)
            return pages.page(view, template: "clusterfigures")
        }
        addClusterActions(to: &routes)
    }

    func clusterPage(_ context: RequestContext, notice: String? = nil) async throws -> Response {
        let viewer = await pages.anyViewer(context)
        let frame = await pages.frame(viewer.say("Servers"), at: "/cluster", viewer)
        let isAdmin = viewer.user?.role == .admin
        let isOperator = isAdmin || !viewer.hasAccounts
        var view = ClusterPageView(
            await pages.cluster.snapshot(), frame, now: microblog.clock.now, isAdmin: isAdmin,
            isOperator: isOperator, viewer.say)
        view.notice = notice
        view.isDemo = pages.sessions.isDemo
        if isOperator, microblog.view.isServing {
            let certificates = (try? await microblog.site.expiringCertificates()) ?? []
            view.certificates = certificates.map { ExpiringCertificateView($0, viewer.say) }
        }
        if isAdmin {
            let problems = (try? await microblog.notifications.pushProblems()) ?? []
            view.pushProblems = problems.map { PushProblemView($0, viewer.say) }
        }
        return pages.page(view, template: "cluster")
    }
}
