import ClusterStatus
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import Raft
import WebPages

/// *Add a machine* and *Replace*. Both need the admin's proof of identity, because they show a line that gives access to all data.
struct MachinePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        for path in ["/cluster/invite", "/cluster/replace/:id"] {
            let isReplacing = path.hasSuffix(":id")
            viewers.onPage(&routes, path, needs: .admin) { context, viewer, _ in
                _ = try context.query()
                let status = await cluster.snapshot()
                return .form(try await form(replacing: isReplacing ? member(context, status) : nil, status, viewer))
            }
            routes.on(.post, path) { try await submit($0, isReplacing: isReplacing) }
        }
    }

    private func member(_ context: RequestContext, _ status: ClusterStatus) throws(APIError) -> MemberStatus {
        guard let member = status.members.first(where: { "\($0.id.rawValue)" == context.parameter("id") }) else {
            throw APIError(.notFound, "not-found", "the cluster has no such member")
        }
        return member
    }

    private func submit(_ context: RequestContext, isReplacing: Bool) async throws -> Response {
        let (fields, viewer, user) = try await forms.submitted(context, needs: .admin)
        let (status, say) = (await cluster.snapshot(), viewer.say)
        let former = isReplacing ? try? member(context, status) : nil
        // Somebody has reloaded the page with the line.
        guard former != nil || !isReplacing else { return .redirect("/cluster/invite") }
        var form = try await form(replacing: former, status, viewer)
        guard form.problem == nil, let name = former?.name ?? status.unusedNames(1).first else {
            return .form(form, status: .conflict)
        }
        do {
            let proof = try await identity.proof(of: user, for: form.button ?? "", fields, context)
            try await sessions.identity.allow(
                isReplacing ? "cluster-replace" : "cluster-invite", about: name, by: user, proof)
        } catch { return try .refused(form, error) }
        // This comes first, because the removal cannot be undone.
        guard let invitation = try await cluster.invitation(for: name) else { throw Self.noInvitations }
        if let former {
            switch await cluster.perform(ClusterAction(.remove, former.id.rawValue)) {
            case .done: break
            case .refused(let why):
                form.problem = say("Nothing was changed: \(why).")
                return .form(form, status: .conflict)
            case .uncertain(let why):
                return try await ClusterPages(parts: parts).clusterPage(
                    context, notice: say("It is not clear whether this was done: \(why)"))
            }
        }
        let view = MachineLineView(
            invitation, for: name, records: NameCheck(status).map { NameRecords($0).changes(forNew: name) } ?? [],
            isReplacing: isReplacing, await frames.frame(say("Add a machine"), at: "/cluster", viewer), say)
        return .uncached(.page(view, template: "machineline"))
    }

    private static var noInvitations: APIError {
        APIError(.notFound, "not-found", "the servers of this cluster do not join by a pasted line")
    }

    private func form(replacing former: MemberStatus?, _ status: ClusterStatus, _ viewer: Viewer) async throws
        -> FormPage
    {
        guard cluster.invitesMachines else { throw Self.noInvitations }
        let say = viewer.say
        var form = await frames.form(
            former.map { say("Replace \($0.name)?") } ?? say("Add a machine"), viewer,
            action: former.map { "/cluster/replace/\($0.id.rawValue)" } ?? "/cluster/invite",
            button: former.map { say("Replace \($0.name)") } ?? say("Show the line"))
        form.paragraphs = [say("You get one line to paste on a new machine, which has Debian and Starling’s package.")]
        form.links = [.init(text: say("Cancel"), url: "/cluster")]
        if let former {
            form.paragraphs.insert(
                say(
                    "This removes \(former.name) for good. If its machine may come back with its disk, wait for that instead."
                ), at: 0)
            form.problem =
                status.needsReplacing(former)
                ? ClusterActionPages.objection(toRemoving: former.name, status, say)
                : say("\(former.name) works again. To retire it, first add a machine, and then remove it.")
        }
        if status.leader == nil {
            form.problem = say("The servers have no leader at the moment, so nothing can be changed.")
        }
        // An impossible action gets no button.
        if form.problem != nil { form.button = nil }
        return form
    }
}
