import MicroblogHTTP
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The list of devices on which a user is signed in, and of the other ways into the account. A lost phone can be signed out here.
struct DevicePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, SettingsPage.devices.rawValue, needs: .user) { try await devicesPage($1, $2) }
        routes.on(.post, "/account/sessions/:id/end") { context in
            try await forms.answer(context, showing: devicesPage) { user, _ in
                let say = context.language
                guard let id = TupleID(context.parameter("id")),
                    try await sessions.endSession(id, of: user)
                else { return say("That device was signed out already.") }
                return say("That device is signed out.")
            }
        }
        routes.on(.post, "/account/credentials/:id/end") { context in
            try await forms.answer(context, showing: devicesPage) { user, _ in
                if let id = TupleID(context.parameter("id")) { try await sessions.credentials.end(id, of: user) }
                let say = context.language
                return say("That has been revoked.")
            }
        }
        routes.on(.post, "/account/keys") { try await createKey($0) }
        routes.on(.post, "/account/push") { context in
            try await forms.answer(context, showing: devicesPage) { user, form in
                let say = context.language
                var subscription = try await webSessions.push.subscription(
                    form, of: user, token: "", origin: context.origin.baseURL)
                subscription.isStandard = true
                subscription.language = say.code
                try await notifications.push(subscription, of: user)
                return say("This device now gets notifications.")
            }
        }
        routes.on(.post, "/account/push/end") { context in
            try await forms.answer(context, showing: devicesPage) { user, _ in
                try await notifications.push(nil, of: user)
                let say = context.language
                return say("This device no longer gets notifications.")
            }
        }
        routes.on(.post, SettingsPage.devices.rawValue) { context in
            try await forms.answer(context, showing: devicesPage) { user, _ in
                try await sessions.signOutEverywhere(but: user)
                let say = context.language
                return say("You are signed out everywhere else.")
            }
        }
    }

    /// People without a password have no other way to a key.
    private func createKey(_ context: RequestContext) async throws -> Response {
        try await forms.reply(to: context, showing: devicesPage) { user, form in
            let say = context.language
            let proof = try await identity.proof(of: user, for: say("Create a key"), form, context)
            let key = try await sessions.makeKey(for: user, proof, application: form.line("application") ?? "A program")
            let command = "starling login \(user.name) --key"
            return FlashMessage(
                say("Copy this key now, because it is not stored. This command asks for it: \(command)"),
                secret: key.secret)
        }
    }

    private func devicesPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome = .none
    ) async throws -> Response {
        let (frame, head) = await settingsFrames.frame(.devices, viewer, outcome)
        let say = viewer.say
        let devices = try await sessions.sessions(of: user).map { record in
            let since = clock.time(of: record.id)
            return DevicesView.Device(
                id: record.id.description, name: record.title(say), access: record.scopes.summary(say),
                iso: Timestamp.iso8601(since),
                since: say.time(since, now: clock.now), isThis: record.digest == user.session.digest)
        }
        let credentials = try await sessions.credentials.all(of: user.name)
        // The current device comes first.
        let view = DevicesView(
            frame: frame, settings: head, devices: devices.filter(\.isThis) + devices.filter { !$0.isThis },
            hasOthers: devices.count > 1 || credentials.contains { $0.kind == .token },
            credentials: credentials.map { CredentialRow($0, say, now: clock.now) },
            hasCredentials: !credentials.isEmpty,
            pushKey: webSessions.push.serverKey,
            endpoint: notifications.pushSubscription(of: user)?.endpoint)
        return .page(view, template: "devices", status: outcome.status)
    }
}

struct DevicesView: FramedView {
    struct Device: Encodable, Sendable {
        var id: String
        var name: String
        var access: String
        var iso: String
        var since: String
        var isThis: Bool
    }

    var frame: Frame
    var settings: SettingsHead
    var devices: [Device]
    var hasOthers: Bool
    var credentials: [CredentialRow]
    var hasCredentials: Bool
    /// The key with which the browser subscribes; nil if this server pushes nothing.
    var pushKey: String?
    /// The address to which this session's notifications go, if it has subscribed.
    var endpoint: String?
    let pushScript = Asset.pushScript.url
}

extension SessionRecord {
    fileprivate func title(_ say: Language) -> String {
        switch kind {
        case .browser: BrowserName.title(application, say)
        case .application: say("App: \(application.prefix(60))")
        case .key: say("Key for programs: \(application.prefix(60))")
        }
    }
}
