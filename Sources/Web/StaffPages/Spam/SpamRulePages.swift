import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// The page where admins make rules against spam, and see the refused posts.
struct SpamRulePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, SpamPage.rules.rawValue, needs: .admin) { try await spamRulesPage($1, $2, .none) }
        routes.on(.post, SpamPage.rules.rawValue) { context in
            // Only admins can make this server read so much. A form needs up to three bytes for each byte of a word.
            let words = try await viewers.viewer(context).user?.role == .admin ? BlogLimits.refusedWords : 0
            let sent = try await Parameters.read(
                context, upTo: GatewayLimits.formBytes + 3 * words * BlogLimits.refusedWordBytes)
            return try await forms.answer(context, sent, needs: .admin, showing: spamRulesPage) { user, form in
                let list = try WordList(form["words"] ?? "", known: try await spam.rules().words)
                if form["confirmed"] == nil {
                    let trial = try await spam.trial(
                        words: list.words, links: form.all("links"), by: .user(user))
                    if !list.warnings.isEmpty || trial.refused > 0 {
                        let viewer = try await viewers.viewer(context)
                        throw ResponseInstead(try await spamRulesPage(viewer, .none, asking: (form, list, trial)))
                    }
                }
                try await spam.changeRules(from: form["version"].flatMap { Int($0) }, by: .user(user)) {
                    rules in
                    rules.words = list.words
                    rules.links = form.all("links")
                    let mentions = (form["mentions"] ?? "").trimmed
                    rules.mentions = mentions.isEmpty ? 0 : Int(mentions) ?? -1
                    rules.hold = form["hold"].flatMap(SpamRules.Hold.init) ?? rules.hold
                }
                let say = context.language
                return say("Saved")
            }
        }
    }

    private func spamRulesPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response
    {
        try await spamRulesPage(viewer, outcome, asking: nil)
    }

    /// - Parameter question: rules that are saved only after the admin has seen what they do.
    private func spamRulesPage(
        _ viewer: Viewer, _ outcome: FormOutcome, asking question: (form: Parameters, list: WordList, trial: RuleTrial)?
    ) async throws -> Response {
        let (say, rules) = (viewer.say, try await spam.rules())
        let holds: [(SpamRules.Hold, String)] = [
            (.off, say("Nobody")), (.young, say("Accounts younger than a month")),
            (.all, say("All accounts that are new to this site")),
        ]
        var view = SpamRulesView(
            frame: await spamFrames.frame(of: .rules, viewer), head: spamFrames.head(of: .rules, viewer, outcome),
            version: String(rules.version), words: rules.words.joined(separator: "\n"),
            links: rules.links.joined(separator: "\n"),
            mentions: rules.mentions == 0 ? "" : String(rules.mentions), isFederated: viewer.isFederated,
            holds: holds.map { Choice(value: $0.rawValue, label: $1, isChosen: $0 == rules.hold) },
            refused: try await spam.refusedPosts().map { post in
                .init(
                    author: post.author.text, time: say.time(clock.time(of: post.id), now: clock.now),
                    reason: say(post.reason.phrase), excerpt: post.excerpt.isEmpty ? nil : post.excerpt)
            })
        if let (form, list, trial) = question {
            view.version = form["version"] ?? view.version
            view.mentions = form["mentions"] ?? ""
            view.words = form["words"] ?? ""
            view.links = form["links"] ?? ""
            view.holds = holds.map { Choice(value: $0.rawValue, label: $1, isChosen: $0.rawValue == form["hold"]) }
            view.question = .init(
                warnings: (list.warnings.prefix(BlogLimits.refusedWords) + [trial.summary].compactMap { $0 }).map {
                    say($0)
                },
                examples: trial.examples.map {
                    .init(author: $0.author.text, time: "", reason: say($0.reason), excerpt: $0.excerpt)
                })
        }
        return .page(view, template: "spamrules", status: outcome.status)
    }
}

struct SpamRulesView: FramedView {
    struct Refused: Encodable, Sendable {
        var author, time, reason: String
        var excerpt: String?
    }

    struct Question: Encodable, Sendable {
        var warnings: [String]
        var examples: [Refused]
    }

    var frame: Frame
    var head: SpamHead
    var version, words, links, mentions: String
    let mentionLimit = BlogLimits.mentionLimit
    var isFederated: Bool
    var holds: [Choice]
    var refused: [Refused]
    var question: Question?
}
