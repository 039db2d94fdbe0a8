import ClusterStatus
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import WebBasics
import WebPages

/// The first page for admins: the steps that a new site still needs, and the current state.
struct OverviewPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/admin") { context in
            let query = try context.query(allowing: "q")
            // Earlier versions searched for people at this address.
            if let text = query["q"] { return .redirect("/admin/people?q=\(PercentCoding.encode(text))") }
            let (viewer, user) = try await viewers.signedIn(context, needs: .admin)
            return try await overviewPage(viewer, user, .none)
        }
        routes.on(.post, "/admin/steps/:step/skip") { context in
            try await forms.answer(context, needs: .admin, showing: overviewPage) { user, _ in
                guard let step = FirstStep(rawValue: context.parameter("step")) else {
                    throw APIError(.notFound, "not-found", "there is no such step")
                }
                try await site.skip(step, by: user)
                let say = context.language
                return say("Skipped. You can still do it later.")
            }
        }
    }

    private func overviewPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        let say = viewer.say
        // Most lines need a leader. Without one, the problems matter all the more.
        let hasLeader = await cluster.hasLeader()
        let health = hasLeader ? try await backups.currentHealth() : nil
        let status = await statusWithFacts()
        var view = OverviewView(
            frame: await frames.frame(say("Administration"), at: "/admin", viewer),
            tabs: adminTabs.tabs(.overview, viewer), problem: outcome.problem,
            siteProblems: status.siteProblems.map { ProblemView($0, isDemo: false, say) })
        guard let health else { return .page(view, template: "admin", status: outcome.status) }
        view.lines = try await lines(status, health, for: user, say)
        view.guide = try await guide.view(user, say)
        if let interruption = await federation.interruption() {
            let state = interruption == .copy ? say("Paused") : say("Interrupted")
            view.lines.insert(.init(AdminPage.federation.rawValue, say("Federation"), state, isWarning: true), at: 0)
            view.interruption = say(FederationAdmin.sentence(for: interruption))
        }
        return .page(view, template: "admin", status: outcome.status)
    }

    private func lines(_ status: ClusterStatus, _ health: BackupHealth, for user: SignedInUser, _ say: Language)
        async throws
        -> [OverviewView.Line]
    {
        let (now, found) = (clock.now, status.siteProblems)
        func has(_ kinds: SiteProblem.Kind...) -> Bool { found.contains { kinds.contains($0.kind) } }
        let accounts = site.counts(now: now).accounts
        let age = BackupAge(health.last, health.plan, now: now)
        let last = health.isLost ? say("The last backup is gone") : age.label(say)
        let undone = try await restoring.undoneActions().count
        let (reports, rule) = (moderation.openReports(for: user), try await self.accounts.signUpRule())
        let answering = status.members.count(where: \.isReachable)
        let isComplete = answering == status.members.count
        let servers =
            isComplete ? say("All \(answering) answer") : say("\(answering) of \(status.members.count) answer")
        let storage = StorageRoom(pictures.pictureRoom, status, say)
        var lines: [OverviewView.Line] = [
            .init(AdminPage.reports.rawValue, say("Reports"), say("\(reports) open"), isWarning: reports > 0),
            .init(AdminPage.people.rawValue, say("People"), say.number(accounts)),
            .init(AdminPage.invitations.rawValue, say("Sign-ups"), rule.label(say)),
            .init("/cluster", say("Servers"), servers, isWarning: !isComplete),
            .init(AdminPage.storage.rawValue, say("Storage"), storage.text, isWarning: has(.diskSpace)),
            .init(
                AdminPage.backups.rawValue, say("Last backup"), last,
                isWarning: found.contains { $0.kind.concernsBackups }),
        ]
        if let obstacle = await pictures.checkVideo() {
            lines.append(.init(AdminPage.storage.rawValue, say("Video"), say(obstacle.phrase), isWarning: true))
        }
        lines += leftOutRecords(say)
        lines.insert(contentsOf: try await mailWarnings(say), at: 0)
        if undone > 0 {
            let path = AdminPage.backups.rawValue + "#undone"
            lines.insert(.init(path, say("What the restore undid"), say.number(undone), isWarning: true), at: 0)
        }
        lines.insert(contentsOf: try await spamWarnings(say), at: 0)
        return lines
    }

    /// One line for each owner, with a link to that person.
    private func leftOutRecords(_ say: Language) -> [OverviewView.Line] {
        Dictionary(grouping: log.leftOut.all, by: \.owner).sorted { $0.key < $1.key }.map { owner, entries in
            let kinds = Set(entries.map(\.kind)).sorted().joined(separator: ", ")
            return .init(
                owner.isEmpty
                    ? AdminPage.storage.rawValue : "\(AdminPage.people.rawValue)?q=\(PercentCoding.encode(owner))",
                say("Left out, because it is beyond a limit or unusable"), LeftOutRecords.Entry.label(kinds, of: owner),
                isWarning: true)
        }
    }

    /// The warning on the admins' first page, if mails have failed.
    private func mailWarnings(_ say: Language) async throws -> [OverviewView.Line] {
        let overview = try await mail.overview()
        let count = (overview.waiting + overview.failed).count { $0.problem != nil }
        return count == 0
            ? [] : [.init(AdminPage.mail.rawValue, say("Unsent mails"), say.number(count), isWarning: true)]
    }

    /// The lines of the admins' overview about held accounts, and about lists that wait or fail.
    private func spamWarnings(_ say: Language) async throws -> [OverviewView.Line] {
        let lists = try await blocklists.subscriptions().count { $0.pending != nil || $0.failure != nil }
        let lines = [
            (SpamPage.held, say("Held accounts"), spam.heldCount),
            (.blocklists, say("Blocklists to check"), lists),
        ]
        return lines.filter { $0.2 > 0 }.map { .init($0.rawValue, $1, say.number($2), isWarning: true) }
    }
}

struct OverviewView: FramedView {
    struct Line: Encodable, Sendable {
        var url: String
        var name: String
        var value: String
        var isWarning: Bool

        init(_ url: String, _ name: String, _ value: String, isWarning: Bool = false) {
            self.url = url
            self.name = name
            self.value = value
            self.isWarning = isWarning
        }
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var siteProblems: [ProblemView]
    /// Why this server does not federate although federation is on.
    var interruption: String?
    var guide: GuideView?
    var lines: [Line] = []
}

extension SignUpRule {
    func label(_ say: Language) -> String {
        switch self {
        case .open: say("Anyone")
        case .approval: say("Anyone, after approval")
        case .invitation: say("By invitation")
        case .closed: say("Nobody")
        }
    }
}
