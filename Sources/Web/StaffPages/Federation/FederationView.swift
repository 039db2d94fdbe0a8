import Federation
import Localization
import Microblog
import MicroblogHTTP
import WebBasics
import WebPages

/// The view for `federation.mustache`.
struct FederationView: FramedView {
    /// The largest holders of remote posts that stay for good; nil if there are none.
    var holders: String?

    struct Silent: Encodable, Sendable {
        var host: String
        var since: String
        /// Nil if the next try is due.
        var next: String?
    }

    struct OldKey: Encodable, Sendable {
        var host: String
        var reason: String
    }

    struct Refused: Encodable, Sendable {
        var host: String
        var reason: String
        var count: String
        var latest: String
    }

    struct Rule: Encodable, Sendable {
        var host: String
        /// The rule in words, such as `Limited · no pictures`.
        var words: String
        var comment: String?
        var editURL: String
    }

    /// The rule in the form.
    struct Edited: Encodable, Sendable {
        var heading: String
        var host: String
        var kinds: [Choice]
        var refusesPictures: Bool
        var refusesReports: Bool
        var comment: String

        init(_ rule: HostRule?, _ say: Language) {
            heading = rule == nil ? say("Add a rule") : say("Change the rule")
            host = rule?.host ?? ""
            comment = rule?.comment ?? ""
            refusesPictures = rule?.refusesPictures ?? false
            refusesReports = rule?.refusesReports ?? false
            kinds = [HostRule.Kind.block, .limit, .allow, .accept].map { kind in
                Choice(value: kind.rawValue, label: Self.label(kind, say), isChosen: kind == rule?.kind ?? .block)
            }
        }

        private static func label(_ kind: HostRule.Kind, _ say: Language) -> String {
            switch kind {
            case .block: say("Block: nothing passes in either direction")
            case .limit: say("Limit: only followers see the posts")
            case .allow: say("Allow: it is on the list of allowed instances")
            case .accept: say("Only what is chosen below")
            }
        }
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var isOn: Bool
    /// Whether admins decided anything yet. Before that, there are no figures.
    var isKnown: Bool
    var heading: String
    /// Says what happens when the admin presses the button.
    var advice: String?
    var problems: [String]
    /// Whether the button can work now.
    var canTurnOn: Bool
    var followers: String
    var waiting: String
    /// A sentence about activities that are retried one by one.
    var late: String?
    var silent: [Silent]
    let hasSilent: Bool
    var oldKey: [OldKey]
    /// The number of all such instances, which may be more than the list has; nil if there are none.
    var oldKeyCount: String?
    var refused: [Refused]
    let hasRefused: Bool

    /// The text that the admin looks for among the rules.
    var sought: String
    /// Whether there is anything to search or to export.
    var hasSearch: Bool
    /// The name differs from that of the numbers beside the tabs. Otherwise, each tab without a number would show this text.
    var ruleCount: String
    var rules: [Rule]
    let hasRules: Bool
    var nextURL: String?
    var edited: Edited
    let usual: [Choice]

    var isOnlyForAllowed: Bool
    var needsSignatures: Bool
    var publishesRules: Bool

    /// - Parameter edited: the rule that the admin changes; nil for a new one.
    init(
        frame: Frame, tabs: [PageTab], problem: String?, _ overview: FederationOverview,
        _ list: RuleList, like sought: String, edited: HostRule?, now: WallTime, _ say: Language
    ) {
        self.frame = frame
        self.tabs = tabs
        self.problem = problem
        isOn = overview.setting?.state == .on
        isKnown = overview.setting != nil
        problems = overview.problems.map { say(FederationAdmin.sentence(for: $0)) }
        let interruption = overview.isPaused ? say("Paused") : say("Interrupted")
        heading = isOn ? problems.isEmpty ? say("On") : interruption : say("Off")
        canTurnOn = overview.problems.allSatisfy { $0 == .copy }
        let isCopy = overview.isPaused
        if !isOn || isCopy, canTurnOn {
            advice = say("Other instances will know this site as \(overview.address). That can never be changed.")
        }
        // An admin can say that a copy is now the real site.
        isOn = isOn && !isCopy
        followers = say.number(overview.followers)
        waiting =
            overview.waiting < FederationAdmin.countedEntries
            ? say.number(overview.waiting) : say.number(FederationAdmin.countedEntries) + "+"
        late = overview.late > 0 ? say("refused for now, and tried again: \(overview.late)") : nil
        silent = overview.silent.prefix(Self.shownHosts).map { record in
            Silent(
                host: record.host, since: say.time(WallTime(milliseconds: record.silentSince), now: now),
                next: record.nextTry > now.milliseconds
                    ? say.span(Double(record.nextTry - now.milliseconds) / 1_000) : nil)
        }
        refused = overview.refused.prefix(Self.shownRefusals).map { record in
            Refused(
                host: record.host.isEmpty ? say("Other instances") : record.host.clipped(to: 255),
                reason: say(FederationAdmin.sentence(forRefusal: record.reason.clipped(to: 100))),
                count: say.number(record.count), latest: say.time(WallTime(milliseconds: record.latest), now: now))
        }
        oldKey = overview.oldKey.prefix(Self.shownHosts).map {
            OldKey(host: $0.host, reason: say(FederationAdmin.sentence(forOldKey: $0)))
        }
        oldKeyCount = oldKey.isEmpty ? nil : say.number(overview.oldKey.count)
        hasSilent = !silent.isEmpty
        hasRefused = !refused.isEmpty
        self.sought = sought
        hasSearch = overview.rules > 0
        ruleCount = say("\(list.count) rules")
        rules = list.rules.map { Rule($0.rule, say) }
        hasRules = !rules.isEmpty
        nextURL = list.next.map { Self.address("q", sought, "after", $0) + "#rules" }
        self.edited = Edited(edited, say)
        usual = [
            Choice(value: "block", label: say("Block them"), isChosen: true),
            Choice(value: "limit", label: say("Limit them"), isChosen: false),
            Choice(value: "allow", label: say("Allow them"), isChosen: false),
        ]
        isOnlyForAllowed = overview.setting?.isOnlyForAllowed ?? false
        needsSignatures = overview.setting?.needsSignatures ?? false
        publishesRules = overview.setting?.publishesRules ?? false
    }

    private static let shownHosts = 200
    private static let shownRefusals = 50

    /// The address of the page with these parameters: names and values in turn.
    static func address(_ parameters: String...) -> String {
        let pairs = stride(from: 0, to: parameters.count - 1, by: 2).compactMap { index in
            parameters[index + 1].isEmpty
                ? nil : "\(parameters[index])=\(PercentCoding.encode(parameters[index + 1]))"
        }
        return "\(AdminPage.federation.rawValue)?\(pairs.joined(separator: "&"))"
    }
}

extension FederationView.Rule {
    init(_ rule: HostRule, _ say: Language) {
        host = rule.host
        comment = rule.comment.isEmpty ? nil : rule.comment
        let kind: String? =
            switch rule.kind {
            case .block: say("blocked")
            case .limit: say("limited")
            case .allow: say("allowed")
            case .accept: nil
            }
        words = [
            kind, rule.refusesPictures ? say("no pictures") : nil, rule.refusesReports ? say("no reports") : nil,
            rule.isListed ? say("from a blocklist") : nil,
        ]
        .compactMap { $0 }.joined(separator: " · ")
        editURL = FederationView.address("rule", rule.host) + "#rule"
    }
}
