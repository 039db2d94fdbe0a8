import Federation
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The page where admins subscribe to relays.
struct RelayPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.relays.rawValue
        viewers.onPage(&routes, path, needs: .admin) { await relaysPage($1, $2, .none) }
        routes.on(.post, path) { context in
            try await forms.answer(context, needs: .admin, showing: relaysPage) { user, form in
                try await federationAdmin.subscribe(toRelay: form["address"] ?? "", by: user)
                let say = context.language
                return say("Saved")
            }
        }
        routes.on(.post, "\(path)/remove") { context in
            try await forms.answer(context, needs: .admin, showing: relaysPage) { user, form in
                try await federationAdmin.unsubscribe(fromRelayAt: form["host"] ?? "", by: user)
                let say = context.language
                return say("Saved")
            }
        }
    }

    private func relaysPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let say = viewer.say
        let states: [Relay.State: String] = [
            .pending: say("Requested"), .accepted: say("Subscribed"), .rejected: say("The relay has refused"),
        ]
        let view = RelaysView(
            frame: await frames.frame(say("Relays"), at: AdminPage.relays.rawValue, viewer),
            tabs: adminTabs.tabs(.relays, viewer),
            problem: outcome.problem,
            relays: federationAdmin.relays.map { .init(inbox: $0.inbox, state: states[$0.state] ?? "") })
        return .page(view, template: "relays", status: outcome.status)
    }
}

struct RelaysView: FramedView {
    struct Row: Encodable, Sendable {
        var inbox: String
        var state: String
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var relays: [Row]
}
