import ClusterStatus
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import Raft
import WebBasics
import WebPages

/// Changes that admins make to the cluster from its page. Each needs a confirmation: a page explains the effect, and
/// the admin must have signed in recently, so that neither a slip nor a borrowed browser costs a server.
struct ClusterActionPages: PageArea {
    let parts: PageParts
    private var clusterPages: ClusterPages { ClusterPages(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        for kind in ClusterAction.Kind.allCases {
            viewers.onPage(&routes, "/cluster/\(kind.rawValue)/:id", needs: .admin) { context, viewer, _ in
                let key = try context.query(allowing: "key")["key"] ?? ""
                return .form(try await proposal(kind, context, key, viewer).form)
            }
            routes.on(.post, "/cluster/\(kind.rawValue)/:id") { context in
                let (fields, viewer, user) = try await forms.submitted(context, needs: .admin)
                var (form, target) = try await proposal(kind, context, fields["key"] ?? "", viewer)
                guard form.problem == nil else { return .form(form, status: .conflict) }
                do {
                    let proof = try await identity.proof(of: user, for: form.button ?? "", fields, context)
                    try await sessions.identity.allow("cluster-\(kind.rawValue)", about: target.name, by: user, proof)
                } catch { return try .refused(form, error) }
                switch await cluster.perform(ClusterAction(kind, target.id.rawValue, publicKey: target.publicKey))
                {
                case .done:
                    let seal = try await webSessions.seal("\(kind.rawValue) \(target.name)", for: user)
                    return .redirect(
                        "/cluster?done=\(kind.rawValue)&server=\(PercentCoding.encode(target.name))&seal=\(seal)")
                case .refused(let why):
                    form.problem = viewer.say("Nothing was changed: \(why).")
                    return .form(form, status: .conflict)
                case .uncertain(let why):
                    return try await clusterPages.clusterPage(
                        context, notice: viewer.say("It is not clear whether this was done: \(why)"))
                }
            }
        }
    }

    /// Explains the action's effect, with the form that performs it or the reason why it is impossible.
    private func proposal(
        _ kind: ClusterAction.Kind, _ context: RequestContext, _ key: String, _ viewer: Viewer
    ) async throws -> (form: FormPage, target: MemberStatus) {
        let (status, say) = (await cluster.snapshot(), viewer.say)
        let candidates = kind == .add ? status.joining : status.members
        guard let id = UInt64(context.parameter("id")),
            let target = candidates.first(where: { $0.id.rawValue == id && (kind != .add || $0.publicKey == key) })
        else {
            throw APIError(
                .notFound, "not-found",
                kind == .add ? "this server no longer asks to join" : "the cluster has no such member")
        }
        let name = target.name
        let (heading, button, paragraphs): (String, String, [String])
        var problem: String?
        switch kind {
        case .lead:
            (heading, button) = (say("Make \(name) the leader?"), say("Make \(name) the leader"))
            let leader = status.leader ?? Figures.unknown
            paragraphs = [say("\(leader) is the leader now. People who post during the change have to wait a moment.")]
        case .add:
            (heading, button) = (say("Add \(name)?"), say("Add \(name)"))
            paragraphs =
                [
                    say(
                        "The other servers connect to it at \(target.peerAddress). The server with this key will be trusted with everything, so compare it with the key that the new server shows:"
                    ),
                    key.isEmpty ? say("It has no key: this cluster is not encrypted.") : key,
                    say("It first gets a copy of everything, and then a vote."),
                ] + Self.outlook(QuorumForesight(status, adding: [name]), say)
        case .promote:
            (heading, button) = (say("Make \(name) a voter?"), say("Make \(name) a voter"))
            if target.isVoter { problem = say("\(name) is a voter already.") }
            paragraphs =
                [say("It gets a vote as soon as it has caught up.")]
                + Self.outlook(QuorumForesight(status, adding: [name]), say)
        case .remove:
            (heading, button) = (say("Remove \(name)?"), say("Remove \(name)"))
            paragraphs =
                [
                    say(
                        "If it is running, it will stop for good. It can only come back as a new server, with an empty disk."
                    )
                ]
                + Self.outlook(QuorumForesight(status, removing: [name]), say)
            problem = Self.objection(toRemoving: name, status, say)
        }
        var form = await frames.form(
            heading, viewer, action: "/cluster/\(kind.rawValue)/\(id)", button: button)
        form.paragraphs = paragraphs
        if kind == .add { form.hidden.append(.init(name: "key", value: key)) }
        if status.leader == nil {
            problem = say("The servers have no leader at the moment, so nothing can be changed.")
        }
        // An impossible action gets no button.
        if let problem {
            form.problem = problem
            form.button = nil
        }
        form.links = [.init(text: say("Cancel"), url: "/cluster")]
        return (form, target)
    }

    static func objection(toRemoving name: String, _ status: ClusterStatus, _ say: Language) -> String? {
        guard name != status.server else {
            return say("You are on this server. Open this page on another one to remove it.")
        }
        guard QuorumForesight(status, removing: [name]).objection(removing: [name]) == nil else {
            return say(
                "Too few of the other servers answer to work without it. Bring them back first, or remove those that are gone."
            )
        }
        guard case .incomplete = PictureForesight(status, removing: [name]) else { return nil }
        return say("The other servers do not have all pictures yet. Try again in a few minutes.")
    }

    /// Says how many servers can fail now, and how many after the action.
    private static func outlook(_ foresight: QuorumForesight, _ say: Language) -> [String] {
        func line(_ names: [String]) -> (Int, Int) { (names.count, QuorumForesight.tolerance(names.count)) }
        let (now, then) = (line(foresight.before.map(\.name)), line(foresight.voters))
        return [
            say("Now: \(now.0) servers, of which \(now.1) can fail."),
            say("Then: \(then.0) servers, of which \(then.1) can fail."),
        ]
    }
}
