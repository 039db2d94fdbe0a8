import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The page where owners add people: one by one from a list, or many by their names.
struct GroupAddingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let pattern = GroupPage.adding.pattern
        viewers.onPage(&routes, pattern, needs: .user) { try await page($0, $1, $2, .none) }
        routes.on(.post, pattern) { context in
            try await forms.reply(to: context, showing: { try await page(context, $0, $1, $2) }) { user, form in
                let id = try heads.group(context, for: user).id
                var seen = Set<String>()
                let names = MessageRecipients.words(in: form["names"] ?? "").filter { !$0.isEmpty }
                    .map { context.origin.localName($0) ?? AccountName($0) }.filter { seen.insert($0.key).inserted }
                guard !names.isEmpty else { throw BlogError(.invalid, "Enter at least one name.") }
                return FlashMessage(
                    try await add(names, to: id, by: user, context.language), address: GroupPage.members.path(id))
            }
        }
        routes.on(.post, pattern + "/:user") { context in
            try await forms.pressed(context) { user, _, say in
                let (id, name) = (try heads.group(context, for: user).id, AccountName(context.parameter("user")))
                return FlashMessage(try await add([name], to: id, by: user, say))
            }
        }
    }

    /// - Returns: the sentences that say what happened.
    private func add(_ names: [AccountName], to id: GroupID, by user: SignedInUser, _ say: Language) async throws
        -> String
    {
        func list(_ names: [AccountName]) -> String { NamedAudience.list(names, upTo: 5, say) }
        let asked = try await groups.add(names, to: id, by: .user(user))
        let added = names.filter { name in !asked.contains { $0.key == name.key } }
        var sentences = added.isEmpty ? [] : [say("Now in the group: \(list(added)).")]
        if !asked.isEmpty {
            sentences.append(
                say("Invited back: \(list(asked)). People who have left decide themselves whether to return."))
        }
        return sentences.joined(separator: " ")
    }

    private func page(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome)
        async throws -> Response
    {
        let group = try heads.group(context, for: user)
        guard group.mayChangeMembers else { throw BlogError(.notAllowed, "You cannot add people to this group.") }
        let window = try ListWindow(context, at: GroupPage.adding.path(group.id))
        let members = Dictionary(try groups.members(of: group.id, for: user).map { ($0.account.name, $0) }) { $1 }
        // One more than the page shows tells whether there is a next page.
        let limit = window.offset + ListWindow.size + 1
        let found =
            window.sought.isEmpty
            ? timelines.directory(.new, limit: limit, offset: 0, for: user.reader)
            : timelines.accounts(like: window.sought, limit: limit, for: user.reader)
        // Members stay in the list, so that no button moves while the owner goes through it.
        let people = window.shown(of: found).filter { $0.remote == nil && $0.name != user.name }
        var names = FormPage.Field(
            name: "names", label: viewer.say("User names"),
            hint: viewer.say("Separate them with spaces, commas or new lines."), rows: 2, error: outcome.problem,
            isFocused: outcome.problem != nil)
        names.id = "user-names"
        let view = GroupPeopleView(
            frame: await heads.frame(of: group, on: .adding, viewer),
            head: heads.head(of: group, on: .adding, viewer.say),
            mayChange: true, sought: window.sought, back: window.address,
            people: people.map { .init($0, handle: listedHandle(of: $0, viewer), as: members[$0.name], for: user) },
            pager: window.pager(count: found.count),
            names: names)
        return .page(view, template: "groupadding", status: outcome.status)
    }
}
