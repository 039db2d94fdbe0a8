import ClusterStatus
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleAPI
import TupleJSON
import TupleSpace
import WebBasics
import WebPages

/// Shows the tuplespace to admins: all spaces, and the tuples that an admin's own rights allow them to read. Passwords
/// and sessions stay hidden.
struct SpacePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/spaces", needs: .admin) { try await spaces(nil, "", $1, $2) }
        viewers.onPage(&routes, "/spaces/:space", needs: .admin) { context, viewer, user in
            let template = try context.query(allowing: "template")["template"] ?? ""
            return try await spaces(context.parameter("space"), template, viewer, user)
        }
        // `/v1` accepts no cookies, so that pages of other sites cannot use it. This route accepts them, because it only reads.
        viewers.onPage(&routes, "/spaces/:space/events", needs: .admin, by: .shared) { context, _, user in
            var tuples = tuples
            tuples.store = await tupleStore(of: user, for: context.parameter("space"))
            // These events come from the tuplespace, and may be ahead of the index.
            return try await tuples.events(context, forPage: true) {
                await self.sessions.isSignedIn(user, .local) && self.sessions.keepsRights(user)
            }
        }
    }

    private static let shownTuples = 50

    private static func path(ofSpace name: String) -> String? { PagePath.component(name).map { "/spaces/\($0)" } }

    private func spaces(
        _ space: String?, _ text: String, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let everything = store.acting(as: .operator)
        let (reply, position) = try await everything.ask(
            .spaces(after: nil, limit: Limits.pageTuples), consistency: .local)
        guard case .spaces(let spaces, _) = reply else {
            throw APIError(.internalServerError, "internal", "the spaces cannot be read")
        }
        let title = space.map { "Space “\($0.prefix(64))”" } ?? "Tuplespace"
        var view = SpacesView(
            frame: await frames.frame(title, at: "/spaces", viewer),
            heading: title,
            spaces: spaces.map {
                .init(name: $0.name, url: Self.path(ofSpace: $0.name), count: Figures.count(UInt64($0.tuples)))
            }, template: text)
        guard let space else { return .page(view, template: "spaces") }
        view.space = space
        view.events = Self.path(ofSpace: space).map {
            "\($0)/events?from=\(position)" + (text.isEmpty ? "" : "&template=\(PercentCoding.encode(text))")
        }
        // A template shows what its client looks for. Admins see it only if they may read the whole space, or if it is their own.
        let waiting = await cluster.waiting(in: space, limit: Self.shownTuples) ?? []
        let mayRead = waiting.isEmpty ? false : try await Self.mayReadAll(of: space, user, everything)
        view.waiting = waiting.filter { mayRead || $0.caller == user.name.text }.map {
            .init(
                caller: $0.caller.isEmpty ? Figures.unknown : $0.caller,
                template: String(TemplateJSON.json($0.template).text.prefix(2_000)),
                timeLeft: $0.timeLeft.map { "\(Figures.count(($0 + 999) / 1_000)) s" } ?? "for ever")
        }
        view.isAwaited = !view.waiting.isEmpty
        do {
            let template = text.isEmpty ? nil : try TemplateJSON.template(JSONParser.parse(Array(text.utf8)))
            let own = await tupleStore(of: user, for: space)
            // Without a template, show tuples with 1 to 8 fields.
            var found: [StoredTuple] = []
            for template in template.map({ [$0] }) ?? (1...8).map({ Template(Array(repeating: .any, count: $0)) }) {
                found += try await own.readAll(
                    template, from: space, page: Page(limit: Self.shownTuples, order: .newest), consistency: .local
                ).tuples
            }
            view.tuples = found.sorted { $0.id > $1.id }.prefix(Self.shownTuples).map {
                .init(id: $0.id.description, text: String(TupleJSON.json($0.tuple).text.prefix(2_000)))
            }
        } catch let failure as Failure {
            view.problem = failure.message.sentence
        } catch let error as MalformedJSON {
            view.problem = "This is not a template: \(error)."
        } catch let error as InvalidJSONValue {
            view.problem = "This is not a template: \(error)."
        }
        return .page(view, template: "spaces", status: view.problem == nil ? .ok : .unprocessableContent)
    }

    /// Whether the user may read every tuple of the space, whatever its content.
    private static func mayReadAll(
        of space: String, _ user: SignedInUser, _ store: any TupleStore
    ) async throws -> Bool {
        let own = try await store.policy(of: space, consistency: .local).policy
        let policy = if let own { own } else { try await store.policy(of: nil, consistency: .local).policy }
        let held: [Condition] = [.signedIn, .user(user.name.text), .role(TokenRecord.adminRole)]
        return policy?.read.clauses.allSatisfy { $0.contains(where: held.contains) } ?? true
    }
}

struct SpacesView: FramedView {
    struct Space: Encodable, Sendable {
        var name: String
        var url: String?
        var count: String
    }

    struct Shown: Encodable, Sendable {
        var id: String
        var text: String
    }

    struct Waiting: Encodable, Sendable {
        var caller: String
        var template: String
        var timeLeft: String
    }

    var frame: Frame
    var heading: String
    var spaces: [Space]
    var space: String?
    var template: String
    var problem: String?
    var tuples: [Shown] = []
    /// The address of the event stream that the page listens to.
    var events: String?
    var waiting: [Waiting] = []
    var isAwaited = false
}
