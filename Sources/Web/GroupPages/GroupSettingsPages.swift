import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// The forms with which owners create, change and delete a group, and members join, leave and choose notifications.
struct GroupSettingsPages: PageArea {
    private static let newPath = "/groups/new"

    let parts: PageParts
    private var news: GroupNews { notifications.groups }

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, Self.newPath, needs: .user) { _, viewer, user in
            guard try await groups.mayCreate(user) else { return .redirect("/groups") }
            return await newPage(viewer, .none, sent: nil)
        }
        routes.on(.post, Self.newPath) { try await create($0) }
        viewers.onPage(&routes, GroupPage.settings.pattern, needs: .user) { try await page($0, $1, $2, .none) }
        routes.on(.post, GroupPage.settings.pattern) { try await change($0) }
        routes.on(.post, "/groups/:id/notifications") { try await chooseAlerts($0) }
        onButton(&routes, "join") { [groups] group, user, say in
            try await groups.join(group.id, as: user)
            return FlashMessage(
                say("You have joined “\(group.label.shownTitle(say))”."), address: PagePath.group(group.id))
        }
        onButton(&routes, "leave") { [groups] group, user, say in
            try await groups.leave(group.id, as: user)
            guard group.isMember else { return FlashMessage(say("You stay out of the group.")) }
            return FlashMessage(say("You have left “\(group.label.shownTitle(say))”."))
        }
        onButton(&routes, "delete") { [groups] group, user, say in
            try await groups.delete(group.id, by: .user(user))
            return FlashMessage(say("The group is deleted."))
        }
    }

    /// Adds the route of a button that leads to the list of groups, unless its notice names another page.
    private func onButton(
        _ routes: inout Routes, _ name: String,
        _ action: @escaping @Sendable (BlogGroup, SignedInUser, Language) async throws -> FlashMessage
    ) {
        routes.on(.post, "/groups/:id/\(name)") { context in
            let (_, viewer, user) = try await forms.submitted(context)
            // The user may have pressed the button twice.
            guard let group = try? heads.group(context, for: user) else { return .redirect("/groups") }
            let notice = try await action(group, user, viewer.say)
            return try await flash.send(notice, with: .redirect("/groups"), to: user, context)
        }
    }

    private func create(_ context: RequestContext) async throws -> Response {
        let (form, say) = (try await Parameters.read(context), context.language)
        var settings = GroupSettings(title: "").changed(by: form)
        settings.title = settings.plainTitle
        return try await forms.reply(to: context, form, showing: { await newPage($0, $2, sent: settings) }) { user, _ in
            let same = try await unusedGroup(with: settings, of: user)
            let id = if let same { same } else { try await groups.create(settings, by: .user(user)) }
            return FlashMessage(say("The group is ready. Now add people."), address: GroupPage.adding.path(id))
        }
    }

    /// A form that is sent again must not make a second group.
    private func unusedGroup(with settings: GroupSettings, of user: SignedInUser) async throws -> GroupID? {
        for group in groups.groups(of: user)
        where group.mayChangeMembers && group.memberCount == 1 && group.settings == settings {
            let posts = try await timelines.statuses(.group(group.id), StatusPage(limit: 1), for: user.reader)
            if posts.newest == nil { return group.id }
        }
        return nil
    }

    private func change(_ context: RequestContext) async throws -> Response {
        let (form, say) = (try await Parameters.read(context), context.language)
        return try await forms.answer(context, form, showing: { try await page(context, $0, $1, $2, sent: form) }) {
            user, _ in
            let group = try heads.group(context, for: user)
            try await groups.change(group.id, to: group.settings.changed(by: form), by: .user(user))
            return say("Saved")
        }
    }

    private func chooseAlerts(_ context: RequestContext) async throws -> Response {
        try await forms.answer(context, showing: { try await page(context, $0, $1, $2) }) { user, form in
            let (group, say) = (try heads.group(context, for: user), context.language)
            guard let alerts = GroupAlerts(rawValue: form["alerts"] ?? "") else {
                throw APIError.malformed("'alerts' is one of \(GroupAlerts.allCases.map(\.rawValue))")
            }
            try await news.setAlerts(alerts, in: group.id, as: user)
            return say("Saved")
        }
    }

    private func newPage(_ viewer: Viewer, _ outcome: FormOutcome, sent: GroupSettings?) async -> Response {
        let fields = GroupFields(nil, refused: sent, outcome, viewer.say)
        let view = NewGroupView(
            frame: await frames.frame(viewer.say("New group"), at: Self.newPath, viewer, place: .groups),
            problem: fields.otherProblem, fields: fields)
        return .page(view, template: "newgroup", status: outcome.status)
    }

    private func page(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome,
        sent: Parameters? = nil
    ) async throws -> Response {
        let (group, say) = (try heads.group(context, for: user), viewer.say)
        let fields = group.mayManage ? GroupFields(group, refused: sent.map(group.settings.changed), outcome, say) : nil
        let chosen = news.alerts(in: group.id, of: user.name)
        let view = GroupSettingsView(
            frame: await heads.frame(of: group, on: .settings, viewer), head: heads.head(of: group, on: .settings, say),
            problem: fields == nil ? outcome.problem : fields?.otherProblem, isMember: group.isMember,
            alerts: GroupAlerts.allCases.map {
                Choice(value: $0.rawValue, label: $0.label(say), isChosen: $0 == chosen)
            },
            shortName: group.mayPost ? group.name : nil, fields: fields, mayDelete: group.mayChangeMembers,
            passesOn: group.isOwner && group.mayChangeMembers)
        return .page(view, template: "groupsettings", status: outcome.status)
    }
}

struct NewGroupView: FramedView {
    var frame: Frame
    var problem: String?
    var fields: GroupFields
}

struct GroupSettingsView: FramedView {
    var frame: Frame
    var head: GroupHead
    var problem: String?
    var isMember: Bool
    var alerts: [Choice]
    /// The word with which apps post in the group; nil if the viewer may not post.
    var shortName: String?
    /// Nil if the viewer may not change the group.
    var fields: GroupFields?
    var mayDelete: Bool
    /// For how long admins could undo a deletion.
    let keptDays = String(GroupLimits.keptDays)
    /// Whether the group may need a new owner if the viewer leaves.
    var passesOn: Bool
}

extension GroupAlerts {
    fileprivate func label(_ say: Language) -> String {
        switch self {
        case .all: say("All posts")
        case .owners: say("Only the owners’ posts")
        case .nothing: say("No posts")
        }
    }
}
