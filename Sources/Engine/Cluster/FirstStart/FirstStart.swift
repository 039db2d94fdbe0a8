import Raft

/// Lets the servers of a plan agree on their first configuration. This is a pure value; a shell sends, stores and keeps time.
///
/// There are three steps, and each waits for **all** servers of the plan:
/// 1. *Gather*: every server sends its node id, which is on its disk already, and the feature level that it supports. A server that knows all ids
///    and levels makes the configuration, with the lowest level. So the cluster has its level even if a server dies before the first election.
/// 2. *Hold*: each server stores that configuration for good, and says so.
/// 3. *Finish*: a server that knows that all others hold the very same configuration may vote.
///
/// Two servers never finish with different configurations. A server stores at most one in the life of its disk. To finish with X, it needs the word
/// of every server, under the id that X gives it, that it holds X. For two configurations, each server would have to give two words, and only a
/// server that lost its disk, and so its id, could do that. Without step 3, a server that was wiped during the first start could be in one
/// configuration with its old id, and in another with its new one.
///
/// A crash at any point loses only messages that others repeat. A wipe does no harm if the others hear the new id before they know all ids. A later
/// wipe never leads to two configurations, but ends the first start: the server is refused, and says what to do.
///
/// Releases before 0.7.0 state no level, and accept only a configuration at level 1. If one of them is in the plan, the newer servers never know all
/// levels. They adopt the configuration that the older server makes, and the first leader raises its level.
public struct FirstStart: Sendable {
    public enum Input: Sendable {
        /// The time, which never goes back. This is also the first input.
        case tick(MonotonicTime)
        /// - Parameter from: the server whose key the connection proved; nil if connections are not encrypted.
        case message(FirstStartMessage, from: String?)
        /// The configuration of the last `persist` effect is durable.
        case persisted
    }

    public enum Effect: Equatable, Sendable {
        case send(FirstStartMessage, to: String)
        /// Store this durably as the held configuration, and then send `persisted`.
        case persist(Configuration)
        /// The last effect: store this durably as the configuration in force, and then vote.
        case finished(Configuration)
        /// The last effect: this server must not start.
        case refused(FirstStartRefusal)
    }

    /// The latest message of another server.
    private struct View: Equatable, Sendable {
        var node: NodeID
        var configuration: Configuration?
        var isFinished: Bool
        var featureLevel: UInt32?
    }

    private enum Stage: Equatable, Sendable {
        case gathering
        case storing(Configuration)
        case holding(Configuration)
        case over
    }

    public let plan: ServerPlan
    public let node: NodeID
    private let featureLevel: UInt32
    private let digest: UInt64
    private let interval: UInt64
    private var stage: Stage
    /// The views in the order of `plan.servers`. The one of this server itself is nil.
    private var views: [View?]
    private var nextAsk: MonotonicTime?

    /// - Parameters:
    ///   - node: this server's id, which is durable already.
    ///   - held: the configuration that an earlier `persist` stored, if any.
    ///   - featureLevel: the highest level that this server supports.
    ///   - askEveryMilliseconds: the interval at which this server asks those that it still waits for.
    public init(
        plan: ServerPlan, node: NodeID, held: Configuration?,
        featureLevel: UInt32 = Configuration.supportedFeatureLevel, askEveryMilliseconds: UInt64 = 200
    ) {
        self.plan = plan
        self.node = node
        self.featureLevel = featureLevel
        digest = plan.digest
        interval = askEveryMilliseconds
        stage = held.map(Stage.holding) ?? .gathering
        views = Array(repeating: nil, count: plan.servers.count)
    }

    public mutating func step(_ input: Input, into effects: inout [Effect]) {
        guard stage != .over else { return }
        switch input {
        case .tick(let now):
            advance(&effects)
            guard nextAsk.map({ $0 <= now }) ?? true else { return }
            nextAsk = now.advanced(byMilliseconds: interval)
            askTheRest(&effects)
        case .message(let message, let from):
            receive(message, from, &effects)
            advance(&effects)
        case .persisted:
            guard case .storing(let configuration) = stage else { return }
            stage = .holding(configuration)
            advance(&effects)
            askTheRest(&effects)
        }
    }

    // MARK: Messages

    private func message(asks: Bool) -> FirstStartMessage {
        // Do not send a configuration before it is durable.
        var held: Configuration?
        if case .holding(let configuration) = stage { held = configuration }
        return FirstStartMessage(
            name: plan.name, node: node, plan: digest, configuration: held, isFinished: false, asks: asks,
            featureLevel: held == nil ? featureLevel : nil)
    }

    private func askTheRest(_ effects: inout [Effect]) {
        guard stage != .over else { return }
        for (position, server) in plan.servers.enumerated() where !isDone(position) {
            effects.append(.send(message(asks: true), to: server.name))
        }
    }

    // MARK: Listening

    private mutating func receive(_ message: FirstStartMessage, _ from: String?, _ effects: inout [Effect]) {
        guard from == nil || from == message.name, message.name != plan.name,
            let position = plan.servers.firstIndex(where: { $0.name == message.name })
        else { return }
        if let refusal = objection(to: message, position) {
            stage = .over
            effects.append(.refused(refusal))
            return
        }
        // A message that arrives late must not undo anything. A disk holds its configuration for good, and a new disk has a new id.
        if views[position]?.node != message.node || message.configuration != nil {
            let finished =
                message.isFinished || (views[position].map { $0.node == message.node && $0.isFinished } ?? false)
            views[position] = View(node: message.node, configuration: message.configuration, isFinished: finished)
        }
        if let level = message.featureLevel { views[position]?.featureLevel = level }
        if case .gathering = stage, let configuration = message.configuration { store(configuration, &effects) }
        if message.asks { effects.append(.send(self.message(asks: false), to: message.name)) }
    }

    /// The reason why the message shows that this server cannot start.
    private func objection(to message: FirstStartMessage, _ position: Int) -> FirstStartRefusal? {
        guard message.plan == digest else { return .otherPlan(message.name) }
        if message.node == node { return .sameNode(message.name, plan.name) }
        for other in views.indices where other != position && views[other]?.node == message.node {
            return .sameNode(message.name, plan.servers[other].name)
        }
        guard let theirs = message.configuration else { return nil }
        if theirs[node]?.name != plan.name {
            return message.isFinished ? .clusterWithoutUs(message.name) : .begunWithoutUs(message.name)
        }
        guard isOfPlan(theirs) else { return .conflict(message.name) }
        switch stage {
        case .storing(let ours), .holding(let ours): return ours == theirs ? nil : .conflict(message.name)
        case .gathering, .over: return nil
        }
    }

    /// Whether the configuration is the plan with an id for each server, at a level that this server supports.
    private func isOfPlan(_ configuration: Configuration) -> Bool {
        configuration.featureLevel > 0 && configuration.featureLevel <= featureLevel
            && configuration.members.count == plan.servers.count
            && plan.servers.allSatisfy { server in
                configuration.members.contains { $0 == server.member(id: $0.id) }
            }
    }

    // MARK: Progress

    private mutating func store(_ configuration: Configuration, _ effects: inout [Effect]) {
        stage = .storing(configuration)
        effects.append(.persist(configuration))
    }

    private mutating func advance(_ effects: inout [Effect]) {
        switch stage {
        case .gathering:
            if let configuration = gathered() { store(configuration, &effects) }
        case .holding(let configuration):
            let everyoneHolds = plan.servers.indices.allSatisfy(isDone)
            let someoneKnows = views.contains { $0?.isFinished == true && $0?.configuration == configuration }
            guard everyoneHolds || someoneKnows else { return }
            stage = .over
            effects.append(.finished(configuration))
        case .storing, .over: return
        }
    }

    /// The configuration with the ids of all servers and their common level; nil while an id or a level is missing.
    private func gathered() -> Configuration? {
        var members: [Member] = []
        var common = featureLevel
        for (position, server) in plan.servers.enumerated() {
            guard let id = isOwn(position) ? node : views[position]?.node,
                let level = isOwn(position) ? featureLevel : views[position]?.featureLevel
            else { return nil }
            members.append(server.member(id: id))
            common = min(common, level)
        }
        return Configuration(members: members, featureLevel: common)
    }

    private func isOwn(_ position: Int) -> Bool { plan.servers[position].name == plan.name }

    /// Whether nothing more is needed from a server.
    private func isDone(_ position: Int) -> Bool {
        if isOwn(position) { return true }
        // While gathering, also ask servers that have sent their ids. They may meanwhile hold a configuration that this one can adopt.
        guard case .holding(let configuration) = stage, let view = views[position] else { return false }
        return view.configuration == configuration && configuration[view.node]?.name == plan.servers[position].name
    }

    /// The latest messages of the others in order of name, for tests that compare states.
    var known: [(node: NodeID, configuration: Configuration?, isFinished: Bool)] {
        views.map { view in view.map { ($0.node, $0.configuration, $0.isFinished) } ?? (NodeID(0), nil, false) }
    }

    /// The servers for which this one waits, in order of name, and the reasons. An operator reads this.
    public var waitingFor: [(name: String, reason: String)] {
        plan.servers.indices.filter { !isDone($0) }.compactMap { position in
            let name = plan.servers[position].name
            guard let view = views[position] else { return (name, "has not answered yet") }
            if stage == .gathering, view.featureLevel == nil {
                return (name, "seems to run an older release, and has not made the first configuration yet")
            }
            guard case .holding(let configuration) = stage else { return nil }
            if configuration[view.node]?.name != name {
                return (
                    name,
                    "restarted with an empty data directory; if no server of the cluster is running, empty all of them"
                )
            }
            return (name, "has not stored the first configuration yet")
        }
    }
}

/// The reason why a server must not start with its plan, and what to do about it.
public enum FirstStartRefusal: Equatable, Sendable, CustomStringConvertible {
    /// The named server was started with another plan.
    case otherPlan(String)
    /// The named servers have the same node id, because a data directory was copied.
    case sameNode(String, String)
    /// The cluster runs, and this server's id is not in it.
    case clusterWithoutUs(String)
    /// The first start was begun with an earlier data directory of this server. As far as is known, nobody has finished it.
    case begunWithoutUs(String)
    /// The named server holds another first configuration.
    case conflict(String)

    public var description: String {
        switch self {
        case .otherPlan(let name):
            "server \(name) was started with another plan: give all servers the files of one `starling cluster plan`"
        case .sameNode(let a, let b):
            "servers \(a) and \(b) have the same node id: a data directory was copied; empty the copy and start it again"
        case .clusterWithoutUs(let name):
            "server \(name) belongs to a running cluster that does not know this server's data directory: is its disk "
                + "mounted? A directory that was lost makes a new server, which joins by `starling cluster add` and "
                + "`starling serve --join`"
        case .begunWithoutUs(let name):
            "server \(name) has begun the first start with an earlier data directory of this server: if the cluster runs, join "
                + "it by `starling cluster add` and `starling serve --join`; if it never ran, empty the data directories "
                + "of all servers and start them again"
        case .conflict(let name):
            "server \(name) has begun the first start with other data directories: if the cluster never ran, empty the data "
                + "directories of all servers and start them again"
        }
    }
}

/// Answers servers of the plan that start late or lost their disks, once this one has finished.
public struct FirstStartResponder: Sendable {
    private let plan: ServerPlan
    private let answer: FirstStartMessage

    /// - Parameter configuration: the first configuration, which is durable and in force.
    public init(plan: ServerPlan, node: NodeID, configuration: Configuration) {
        self.plan = plan
        answer = FirstStartMessage(
            name: plan.name, node: node, plan: plan.digest, configuration: configuration, isFinished: true, asks: false)
    }

    /// - Returns: the answer and its receiver; nil if the message asks for none.
    public func answer(to message: FirstStartMessage, from: String?) -> (message: FirstStartMessage, to: String)? {
        guard message.asks, from == nil || from == message.name, message.name != plan.name,
            plan.servers.contains(where: { $0.name == message.name })
        else { return nil }
        return (answer, message.name)
    }
}
