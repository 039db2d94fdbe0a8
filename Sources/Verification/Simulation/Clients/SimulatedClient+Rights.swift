import Raft
import TupleSpace

/// Random policies and tokens, and the credentials with which clients act.
extension SimulatedClient {
    private static let roles = ["r1", "r2"]

    /// The credential of an operation. It is often a token that does not exist yet, or no longer.
    func credential(for kind: ClientOperation.Kind, _ cluster: SimulatedCluster) -> Credential? {
        guard cluster.drawsRights else { return nil }
        switch kind {
        case .query: return random.chance(percent: 25) ? .anonymous : random.chance(percent: 8) ? .operator : marked
        case .open, .command(.endSession): return nil
        case .command: break
        }
        return random.chance(percent: 55) ? marked : nil
    }

    private var marked: Credential {
        isOperator ? .operator : random.chance(percent: 70) ? .token(token(of: number)) : ownName
    }

    /// The credential of a subscriber, which may not exist yet.
    func watcher(_ cluster: SimulatedCluster) -> Credential {
        guard cluster.drawsRights else { return .anonymous }
        return random.chance(percent: 40) ? marked : ownName
    }

    /// One of the user's two tokens.
    private func token(of user: Int) -> TokenDigest {
        let text = "\(user)\(random.below(2))"
        guard let digest = TokenDigest(String(repeating: "0", count: 64 - text.utf8.count) + text) else {
            preconditionFailure("64 digits")
        }
        return digest
    }

    func ofRights(_ cluster: SimulatedCluster) -> ClientOperation.Kind {
        switch random.below(isOperator ? 20 : 10) {
        case 0..<3: return keyed(.write(space: Self.grants, tuple: grant(cluster)), cluster)
        case 3..<5:
            let template = Template([.any, .any])
            return keyed(
                .take(
                    space: Self.grants, template: template, timeout: .none,
                    holds: !usesKeys && random.chance(percent: 20)),
                cluster)
        case 5..<7: return .query(askForRights(cluster), .linearizable, .none)
        case 7..<10: return keyed(.setPolicy(space: spaceOfPolicy, policy(cluster)), cluster)
        case 10..<13:
            return keyed(.setPolicy(space: spaceOfPolicy, random.chance(percent: 50) ? nil : policy(cluster)), cluster)
        case 13..<18:
            let user = random.below(cluster.clients.count)
            let isHis = random.chance(percent: 92)
            let record = TokenRecord(
                digest: token(of: user), user: isHis ? "user\(user)" : "user\(user + 1)",
                roles: (Self.roles + (random.chance(percent: 15) ? ["admin"] : [])).filter { _ in
                    random.chance(percent: 50)
                })
            return keyed(.setToken(record), cluster)
        case 18: return keyed(.removeToken(token(of: random.below(cluster.clients.count))), cluster)
        default:
            // Some held tuples are usually older than a recently seen one.
            let newest = random.pick(known)?.id ?? TupleID(.max)
            return keyed(.dropHeld(space: random.pick(Self.spaces) ?? "", before: newest), cluster)
        }
    }

    private var spaceOfPolicy: String {
        random.pick([Self.spaces[0], Self.spaces[0], Self.spaces[1], Self.spaces[1], "", Self.grants]) ?? ""
    }

    private func askForRights(_ cluster: SimulatedCluster) -> Query {
        switch random.below(3) {
        case 0: .spaces(after: random.chance(percent: 30) ? "k" : nil, limit: random.within(1...3))
        case 1: .policy(space: spaceOfPolicy)
        default: .tokens(after: random.chance(percent: 30) ? token(of: 1) : nil, limit: random.within(1...4))
        }
    }

    /// A tuple that gives one user or all users with a role a right for one topic or for everything.
    private func grant(_ cluster: SimulatedCluster) -> Tuple {
        let who =
            random.chance(percent: 75) ? "user\(random.below(cluster.clients.count))" : random.pick(Self.roles) ?? "r1"
        return Tuple([.string(random.chance(percent: 40) ? "all" : topic()), .string(who)])
    }

    /// A random policy, or nil for none.
    private func policy(_ cluster: SimulatedCluster) -> Policy? {
        if random.chance(percent: 25) { return nil }
        return Policy(
            write: rule(cluster), read: rule(cluster), take: rule(cluster),
            administer: random.chance(percent: 50) ? .nobody : Rule([[aboutCaller(cluster)]]))
    }

    private func rule(_ cluster: SimulatedCluster) -> Rule {
        if random.chance(percent: 45) { return .everybody }
        if random.chance(percent: 4) { return .nobody }
        return Rule(
            (0..<random.within(1...2 as ClosedRange<Int>)).map { _ in
                (0..<random.within(1...3 as ClosedRange<Int>)).map { _ in condition(cluster) }
            })
    }

    private func condition(_ cluster: SimulatedCluster) -> Condition {
        switch random.below(11) {
        case 0..<5: aboutCaller(cluster)
        case 5: .fieldIsCaller(0)
        case 6: .exists(space: Self.grants, [.field(0), .caller])
        // This needs a feature level that some servers may not support yet. Clients ask for it anyway.
        case 7: .exists(space: Self.grants, [.folded(0), .caller])
        case 8: .exists(space: Self.grants, [.field(0), .role])
        case 9: .absent(space: Self.grants, [.field(0), .caller])
        default: .exists(space: Self.grants, [.value(.string(topic())), .caller])
        }
    }

    private func aboutCaller(_ cluster: SimulatedCluster) -> Condition {
        switch random.below(6) {
        case 0, 1: .signedIn
        case 2: .user("user\(random.below(cluster.clients.count))")
        case 3: .role(random.pick(Self.roles) ?? "r1")
        case 4: .exists(space: Self.grants, [.value(.string("all")), .caller])
        default: .exists(space: Self.grants, [.value(.string("all")), .role])
        }
    }
}
