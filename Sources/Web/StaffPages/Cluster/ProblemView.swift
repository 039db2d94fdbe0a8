import ClusterStatus
import HTTPServer
import Localization
import Microblog
import Raft
import Timeouts
import WebPages

/// A `SiteProblem` for somebody who can solve it.
struct ProblemView: Encodable, Sendable {
    var title: String
    /// Nil if the page has it above.
    var consequence: String?
    var remedy: String
    var command: String?
    var detail: String?
    /// The page that says more.
    var url: String
    /// Whether the server may have been cut or paused in the demo.
    var offersHealing = false
    /// The link that solves the problem, such as the one that replaces a broken server.
    var repair: ClusterPageView.Action?

    /// - Parameter isDemo: whether `starling demo` starts the servers.
    init(_ problem: SiteProblem, isDemo: Bool, _ say: Language) {
        (title, consequence, remedy) = (say(problem.title), say(problem.consequence), say(problem.remedy))
        (command, detail, url) = (problem.command, problem.detail, problem.kind.page)
        guard isDemo, [.serverDown, .noLeader].contains(problem.kind), !problem.servers.isEmpty else { return }
        remedy = say("Type this in the demo’s terminal. The server catches up by itself:")
        command = problem.servers.map { "start \($0)" }.joined(separator: "\n")
        offersHealing = true
    }
}

extension PageArea {
    /// The cluster's status with the newest facts of the site, so that a page shows at once what an admin has just solved.
    func statusWithFacts() async -> ClusterStatus {
        var status = await cluster.snapshot()
        // The page must open even if the replica hangs.
        let reading = Task { [problems] in await problems.facts() }
        status.site = await reading.value(within: .seconds(1)) ?? status.site
        return status
    }
}
