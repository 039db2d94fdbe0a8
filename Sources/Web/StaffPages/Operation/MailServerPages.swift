import ClusterStatus
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import SMTP
import WebBasics
import WebPages

/// The page where admins set the mail server, test it, and see the mails that were not sent.
struct MailServerPages: PageArea {
    /// Gmail allows about 500 mails a day. A member may get an event, a reminder, an owner's post and the daily mail.
    private static let (usualDailyLimit, busyDayMails) = (500, 4)

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.mail.rawValue
        viewers.onPage(&routes, path, needs: .admin) { try await mailServerPage($1, $2, .none) }
        onMailServerForm(&routes, path) { admin, form, say in
            try await mail.set(Self.mailSettings(form), checksLogin: true, by: admin)
            return say("Saved. The mail server has accepted the login. Now send a test mail.")
        }
        onMailServerForm(&routes, "\(path)/test") { admin, form, say in
            try await mail.sendTest(to: form["address"] ?? "", in: say, by: admin)
            return say("The mail server has accepted the test mail.")
        }
        onMailServerForm(&routes, "\(path)/texts") { admin, form, say in
            try await mail.setTexts(form["texts"] == "on" ? .on : .off, by: admin)
            return say("Saved")
        }
        onMailServerForm(&routes, "\(path)/clear") { admin, _, say in
            try await mail.clearFailures(by: admin)
            return say("Saved")
        }
        onMailServerForm(&routes, "\(path)/off") { admin, _, say in
            try await mail.turnOff(by: admin)
            let count = try await mail.dependants()
            guard count > 0 else { return say("This site sends no e-mail.") }
            return say(
                "This site sends no e-mail. Members who have no password, and now need a link from an admin to sign in: \(count)"
            )
        }
    }

    private func onMailServerForm(
        _ routes: inout Routes, _ path: String,
        _ body: @escaping @Sendable (Administrator, Parameters, Language) async throws -> String
    ) {
        routes.on(.post, path) { context in
            try await forms.answer(context, needs: .admin, showing: mailServerPage) {
                try await body(.user($0), $1, context.language)
            }
        }
    }

    private static func mailSettings(_ form: Parameters) -> MailSettings {
        func text(_ name: String) -> String { (form[name] ?? "").trimmed }
        var settings = MailSettings()
        settings.sender = text("sender")
        settings.server.host = text("host")
        settings.server.security = SMTPServer.Security(rawValue: text("security")) ?? .startTLS
        settings.server.port = text("port").isEmpty ? settings.server.security.defaultPort : Int(text("port")) ?? 0
        settings.server.user = text("login")
        settings.server.password = form["password"] ?? ""
        settings.server.authority = text("authority")
        return settings
    }

    private func mailServerPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response
    {
        let (say, overview) = (viewer.say, try await mail.overview())
        let server = overview.settings?.server ?? SMTPServer()
        let securities: [(SMTPServer.Security, String)] = [
            (.startTLS, "STARTTLS"), (.implicitTLS, "TLS"), (.unencrypted, say("No encryption")),
        ]
        func row(_ mail: QueuedMail, _ state: String) -> MailServerView.Row {
            .init(
                name: mail.name.text, subject: mail.subject, state: state,
                time: Timestamp.readable(mail.time),
                reason: mail.problem.flatMap { $0 == overview.pause?.problem ? nil : say($0.phrase) })
        }
        let rows =
            overview.failed.map { row($0, say("Given up")) }
            + overview.waiting.prefix(BlogLimits.failedMails).map { row($0, say("In the queue")) }
        let needed = site.counts(now: clock.now).accounts * Self.busyDayMails
        let sizeWarning = say(
            "On a busy day, this site may need to send about \(say.number(needed)) mails. A usual mailbox allows about \(say.number(Self.usualDailyLimit)), and the rest then waits for a day. Ask your provider for its limit, or use a service for sending mail."
        )
        let pause = overview.pause.map {
            MailServerView.Pause(
                reason: say($0.problem.phrase),
                state: say(
                    "Since \(Timestamp.readable($0.since)). Next attempt: \(Timestamp.readable($0.due)). Mails that wait: \(say.number(overview.waiting.count))."
                ))
        }
        let unreachable = await statusWithFacts().siteProblems.first { $0.kind == .adminUnreachable }
        let view = MailServerView(
            frame: await frames.frame(say("E-mail"), at: AdminPage.mail.rawValue, viewer),
            tabs: adminTabs.tabs(.mail, viewer), problem: outcome.problem, isOn: overview.settings != nil, pause: pause,
            unreachable: unreachable.map { ProblemView($0, isDemo: false, say) },
            sizeWarning: needed > Self.usualDailyLimit ? sizeWarning : nil,
            hasTexts: try await mail.texts() == .on, host: server.host,
            port: server.port == server.security.defaultPort ? "" : String(server.port),
            securities: securities.map { Choice(value: $0.0.rawValue, label: $0.1, isChosen: $0.0 == server.security) },
            login: server.user, hasPassword: !server.user.isEmpty, sender: overview.settings?.sender ?? "",
            authority: server.authority, mails: rows, hasMails: !rows.isEmpty, hasFailures: !overview.failed.isEmpty)
        return .page(view, template: "mailserver", status: outcome.status)
    }
}

struct MailServerView: FramedView {
    struct Row: Encodable, Sendable {
        var name: String
        var subject: String
        var state: String
        var time: String
        var reason: String?
    }

    struct Pause: Encodable, Sendable {
        var reason: String
        var state: String
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var isOn: Bool
    var pause: Pause?
    /// Nil if an admin can be reached.
    var unreachable: ProblemView?
    var sizeWarning: String?
    var hasTexts: Bool
    var host: String
    var port: String
    var securities: [Choice]
    var login: String
    var hasPassword: Bool
    var sender: String
    var authority: String
    var mails: [Row]
    var hasMails: Bool
    var hasFailures: Bool
}
