import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// The list of all accounts, for moderators and admins.
struct AccountListPages: PageArea {
    private static let peoplePerPage = 100
    private static let standings: [(path: String, standing: Account.Standing)] = [
        ("suspend", .suspended), ("restore", .active),
    ]

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, AdminPage.people.rawValue, needs: .moderator) { context, viewer, user in
            let query = try context.query(allowing: "q", "before", "all")
            return await peoplePage(query, viewer, user, .none)
        }
        for (path, standing) in Self.standings {
            routes.on(.post, "/admin/accounts/\(path)") { context in
                let form = try await Parameters.read(context)
                let query = ["q": form["q"] ?? "", "before": form["before"] ?? ""]
                return try await forms.reply(
                    to: context, form, needs: .moderator, showing: { await peoplePage(query, $0, $1, $2) }
                ) { user, form in
                    let count = try await set(
                        standing, ofAll: form.all("name").map { AccountName($0) }, by: user,
                        reason: form["reason"] ?? "")
                    let say = context.language
                    return FlashMessage(
                        standing == .suspended
                            ? say("\(count) people are suspended, and signed out everywhere.")
                            : say("\(count) people can sign in again."),
                        address: Self.address(ofPeople: query))
                }
            }
        }
    }

    /// Suspends people or lifts their suspension. One who cannot be changed does not keep the others from it.
    /// - Returns: the number of changed accounts.
    private func set(
        _ standing: Account.Standing, ofAll names: [AccountName], by user: SignedInUser, reason: String
    ) async throws -> Int {
        guard !names.isEmpty else { throw BlogError(.invalid, "Choose somebody first.") }
        var (count, first) = (0, BlogError?.none)
        for name in names {
            do {
                if standing == .suspended {
                    try await decisions.decide(
                        Measure(.suspension, text: reason), about: name, by: .user(user))
                } else {
                    try await decisions.lift(.suspension, of: name, by: .user(user))
                }
                count += 1
            } catch let problem as BlogError { first = first ?? problem }
        }
        if count == 0, let first { throw first }
        return count
    }

    private static func address(ofPeople query: [String: String], _ more: String = "") -> String {
        let before = query["before"].flatMap(TupleID.init).map { "&before=\($0)" } ?? ""
        return "\(AdminPage.people.rawValue)?q=\(PercentCoding.encode(query["q"] ?? ""))\(before)\(more)"
    }

    private func peoplePage(
        _ query: [String: String], _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async -> Response {
        let say = viewer.say
        let text = query["q"] ?? ""
        let isAdmin = user.role == .admin
        let before = query["before"].flatMap(TupleID.init)
        let found = accounts.people(like: text, limit: Self.peoplePerPage, before: before)
        let next = found.count < Self.peoplePerPage ? nil : found.last?.id
        let view = AdminPeopleView(
            frame: await frames.frame(say("People"), at: AdminPage.people.rawValue, viewer),
            tabs: adminTabs.tabs(.people, viewer), problem: outcome.problem, sought: text,
            before: before?.description ?? "",
            people: found.map { account in
                let count = accounts.counts(of: account.name, isForOutsider: false).posts
                // Moderators and admins are suspended on their own page, so that a slip in this list cannot do it.
                let isOrdinary = account.role == .user
                return .init(
                    name: account.plainName, user: account.name.text,
                    face: Avatar.url(of: account),
                    role: isOrdinary ? nil : account.role.label(say),
                    standing: account.standing.label(say), canChoose: isOrdinary,
                    isChosen: isOrdinary && query["all"] != nil, choose: say("Choose \(account.name)"),
                    figures: say("\(count) posts"),
                    since: say.date(clock.time(of: account.id)))
            },
            isAdmin: isAdmin, isFederated: viewer.isFederated, allURL: Self.address(ofPeople: query, "&all=yes"),
            olderURL: next.map { Self.address(ofPeople: ["q": text, "before": $0.description]) })
        return .page(view, template: "adminpeople", status: outcome.status)
    }
}

struct AdminPeopleView: FramedView {
    struct Person: Encodable, Sendable {
        var name: String
        var user: String
        var face: String
        /// Nil for ordinary members.
        var role: String?
        /// Nil for people who can sign in.
        var standing: String?
        var canChoose: Bool
        var isChosen: Bool
        /// The label of the checkbox.
        var choose: String
        var figures: String
        /// The date on which the account was made.
        var since: String
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var sought: String
    /// The id before which the page begins, or an empty text for the first page.
    var before: String
    var people: [Person]
    let reasonLength = BlogLimits.suspensionReasonLength
    /// Admins can also delete accounts.
    var isAdmin: Bool
    var isFederated: Bool
    /// The address of this page with everybody chosen.
    var allURL: String
    /// The address of the page with earlier accounts.
    var olderURL: String?
}
