import ClusterStatus
import HTMLTemplates
import HTTPServer
import Localization
import Microblog
import Raft
import WebBasics
import WebPages

import struct ZeroMQ.Endpoint

/// The cluster's state for people: whether all is well, what to do if not, and recent events.
struct ClusterPageView: FramedView {
    struct Member: Encodable, Sendable {
        var name: String
        var isHere: Bool
        var isReachable: Bool
        var role: String
        var roleClass: String
        var trails: String?
        var httpAddress: String
        var url: String?
        /// Tells admins which machine this is, if it has no page of its own.
        var host: String?
        /// The actions that an admin can take.
        var actions: [Action] = []
        var logEnd: LogEnd?
    }

    struct Action: Encodable, Sendable {
        var text: String
        var url: String
        /// The label for screen readers, which may read the links alone.
        var label: String

        init(_ text: String, _ kind: ClusterAction.Kind, _ member: MemberStatus) {
            self.text = text
            label = "\(text): \(member.name)"
            let key = kind == .add ? "?key=\(PercentCoding.encode(member.publicKey))" : ""
            url = "/cluster/\(kind.rawValue)/\(member.id.rawValue)\(key)"
        }

        init(_ text: String, url: String) { (self.text, self.url, label) = (text, url, text) }

        init(replacing member: MemberStatus, _ say: Language) {
            text = say("Replace \(member.name)")
            (label, url) = (text, "/cluster/replace/\(member.id.rawValue)")
        }
    }

    /// A server that asks to be added.
    struct Joiner: Encodable, Sendable {
        var name: String
        var address: String
        var key: String
        var add: Action?
    }

    struct Event: Encodable, Sendable {
        var text: String
        var iso: String
        var readable: String
        var relative: String

        init(_ event: ClusterStatus.Event, _ text: String, now: WallTime, _ say: Language) {
            self.text = text
            let time = WallTime(milliseconds: event.millisecondsSince1970)
            iso = Timestamp.iso8601(time)
            readable = Timestamp.readable(time)
            relative = say.time(time, now: now)
        }
    }

    var frame: Frame
    var quorum: QuorumView
    /// The result of an action.
    var notice: String?
    var problems: [ProblemView] = []
    var pushProblems: [PushProblemView] = []
    /// The demo teaches Raft, so its overview has the ends of the logs, too.
    var showsLogs: Bool
    var showsQueues: Bool
    /// Whether *Add a machine* is at the top, or below the servers.
    var needsMachines: Bool
    var offersMachine: Bool
    var map: HTML
    var members: [Member]
    var hasJoiners: Bool
    var joiners: [Joiner]
    var hasEvents: Bool
    var events: [Event]

    /// - Parameter isAdmin: whether the viewer may change the cluster.
    /// - Parameter isOperator: whether the viewer may be the person who starts the servers.
    /// - Parameter invitesMachines: see `ClusterView.invitesMachines`.
    init(
        _ status: ClusterStatus, _ frame: Frame, now: WallTime, isAdmin: Bool, isOperator: Bool, isDemo: Bool,
        invitesMachines: Bool = false, _ say: Language
    ) {
        self.frame = frame
        // Hide the frame's warning, because the page explains the problem better.
        self.frame.banner = nil
        let shown = status.siteProblems.filter { isOperator || $0.kind.concernsVisitors }
        let faults = shown.filter(\.kind.isFault)
        quorum = QuorumView(status, shown: faults, say)
        showsLogs = isDemo
        showsQueues = isOperator
        needsMachines = isAdmin && invitesMachines && status.voters.count < 3
        offersMachine = isAdmin && invitesMachines && !needsMachines
        map = ClusterMap.svg(status, say)
        problems = (isOperator ? shown : []).map { problem in
            var view = ProblemView(problem, isDemo: isDemo, say)
            // The summary has the first fault's title and consequence.
            if problem == faults.first { (view.title, view.consequence) = (say("What to do"), nil) }
            if problem.kind == .adminUnreachable { view.repair = Action(say("Set up notifications"), url: view.url) }
            if isAdmin, !isDemo, status.leader != nil, [.serverDown, .serverSick].contains(problem.kind),
                let member = status.members.first(where: { problem.servers.contains($0.name) })
            {
                if invitesMachines {
                    view.repair = Action(replacing: member, say)
                } else if problem.kind == .serverDown {
                    view.repair = Action(say("Remove"), .remove, member)
                    view.repair?.text += " " + member.name
                }
            }
            return view
        }
        members = status.members.map { member in
            var view = Self.member(member, status, say)
            if isDemo { view.logEnd = LogEnd(of: member, in: status, say) }
            // Without a leader nothing can be changed.
            if isAdmin, status.leader != nil {
                let isReplaceable = invitesMachines && status.needsReplacing(member)
                view.actions =
                    (isReplaceable ? [Action(replacing: member, say)] : []) + Self.actions(member, status, say)
            }
            if isAdmin, view.url == nil { view.host = Endpoint(member.peerAddress)?.host }
            return view
        }
        joiners = status.joining.map {
            Joiner(
                name: $0.name, address: $0.peerAddress, key: $0.publicKey,
                add: isAdmin ? Action(say("Add"), .add, $0) : nil)
        }
        hasJoiners = !joiners.isEmpty
        events = status.events.compactMap { event in
            event.meaning.map { Event(event, Self.sentence($0, say), now: now, say) }
        }
        hasEvents = !events.isEmpty
    }

    private static func actions(_ member: MemberStatus, _ status: ClusterStatus, _ say: Language) -> [Action] {
        var actions: [Action] = []
        if member.isVoter, member.isReachable, member.name != status.leader {
            actions.append(Action(say("Make leader"), .lead, member))
        }
        if !member.isVoter, !member.isPromoted { actions.append(Action(say("Make voter"), .promote, member)) }
        if status.members.count > 1 { actions.append(Action(say("Remove"), .remove, member)) }
        return actions
    }

    private static func member(_ member: MemberStatus, _ status: ClusterStatus, _ say: Language) -> Member {
        let trails: String? =
            switch member.trailsBy {
            case nil: nil
            // Without a leader, this server may be cut off, and then does not know how far the others are.
            case 0: member.role == .leader || !member.isReachable || status.leader == nil ? nil : say("up to date")
            case let behind?: say("\(behind) changes behind")
            }
        return Member(
            name: member.name, isHere: member.name == status.server, isReachable: member.isReachable,
            role: member.roleText(say), roleClass: member.role.rawValue, trails: trails,
            httpAddress: member.httpAddress,
            url: status.address(of: member).map { "\($0)/cluster" })
    }

    private static func sentence(_ event: ClusterStatus.Event.Meaning, _ say: Language) -> String {
        switch event {
        case .leads(let name): say("\(name) became the leader")
        case .hasNoLeader: say("The servers had to choose a new leader")
        case .isFarBehind(let name): say("\(name) was far behind, and is getting a new copy of everything")
        case .hasCaughtUp(let name): say("\(name) has caught up")
        case .isRepaired(let name): say("\(name) lost data, and gets it back from the others")
        case .hasJoined(let name): say("\(name) was added")
        case .hasLeft(let name): say("\(name) was removed")
        }
    }
}

extension MemberStatus {
    func roleText(_ say: Language) -> String {
        guard isReachable else { return say("Does not answer") }
        return switch role {
        case .leader: say("Leader")
        case .learner: say("Is catching up")
        case .candidate: say("Wants to lead")
        case .follower, .unknown: say("Follower")
        }
    }
}
