import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Federation
import Localization
import TupleSpace

/// How admins and operators turn federation on and off.
extension FederationAdmin {
    /// - Parameter servers: the names of the cluster's members. Without them, the addresses of former members count,
    ///   too.
    /// - Parameter isOnlyForAllowed: whether only allowed instances may federate with this site; nil to leave this as
    ///   it was.
    /// - Throws: `invalid` with the first problem that must be solved. It also throws if the address would change.
    package func turnOn(
        by user: SignedInUser, among servers: [String]? = nil, isOnlyForAllowed: Bool? = nil,
        accountDomain: String? = nil
    ) async throws {
        guard user.role == .admin else { throw BlogError.needs(.admin) }
        let steps = try await stepsToTurnOn(by: user.name, at: nil, among: servers, isOnlyForAllowed, accountDomain)
        if index.isServing { try await database.announceFollowersOnly() }
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, steps))
    }

    /// The same for an operator. The program need not have an index.
    /// - Parameter address: the site's address, if the servers have different ones.
    /// - Parameter accountDomain: the domain for the handles of local users; nil to leave it as it is.
    package func turnOn(
        byOperator name: AccountName, at address: String? = nil, isOnlyForAllowed: Bool? = nil,
        accountDomain: String? = nil
    ) async throws {
        let steps = try await stepsToTurnOn(by: name, at: address, among: nil, isOnlyForAllowed, accountDomain)
        try await database.commit(BlogTransaction(steps))
    }

    package func turnOff(by user: SignedInUser) async throws {
        guard user.role == .admin else { throw BlogError.needs(.admin) }
        guard let steps = try await stepsToTurnOff(by: user.name) else { return }
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, steps))
    }

    package func turnOff(byOperator name: AccountName) async throws {
        if let steps = try await stepsToTurnOff(by: name) { try await database.commit(BlogTransaction(steps)) }
    }

    /// Nil if federation is not on.
    private func stepsToTurnOff(by name: AccountName) async throws -> [Transaction.Step]? {
        guard var setting = try await database.federationSetting(.linearizable)?.setting, setting.state == .on else {
            return nil
        }
        // The cluster stays, so that a restored copy does not tell the followers of the real site.
        setting.state = .off
        return FederationSetting.steps(to: setting, by: name)
    }

    /// Changes what admins can choose while federation is on. The setting keeps its id, which tells since when it is on.
    package func changeSetting(
        by administrator: Administrator, _ body: (inout FederationSetting) -> Void
    ) async throws {
        if case .user(let user) = administrator, user.role < .admin { throw BlogError.needs(.admin) }
        for _ in 0..<8 {
            guard let former = try await database.federationSetting(.linearizable)?.setting else {
                throw BlogError(.invalid, "Turn federation on first.")
            }
            var setting = former
            body(&setting)
            setting.state = former.state
            setting.address = former.address
            setting.cluster = former.cluster
            guard setting != former else { return }
            var transaction = try BlogTransaction(by: administrator, atLeast: .admin)
            transaction.replace(Template(exactly: former.fields), in: BlogSpaces.settings, with: setting.fields)
            transaction.add(.auditEntry("federation", administrator.name, setting.address, "settings"))
            do {
                try await database.commit(transaction)
                return
            } catch let failure as Failure where failure.code == .statementFailed {
                // A server or another admin changed the setting.
            }
        }
        throw BlogError.justChanged
    }

    private func stepsToTurnOn(
        by name: AccountName, at address: String?, among servers: [String]?, _ isOnlyForAllowed: Bool?,
        _ accountDomain: String? = nil
    ) async throws -> [Transaction.Step] {
        let former = try await database.federationSetting(.linearizable)?.setting
        let (known, problems) = try await problems(former, at: address, among: servers)
        if let problem = problems.first { throw BlogError(.invalid, Self.sentence(for: problem)) }
        let whileOpen = try await AccessService(database: database).stepWhileNotClosed()
        let domain = try accountDomain.map { try Self.checked(accountDomain: $0, former) }
        for (space, policy) in FederationPolicies.all where try await admin.policy(of: space).policy != policy {
            _ = try await admin.setPolicy(policy, of: space)
        }
        if former == nil, let space = try await spaceInUse() {
            // Somebody wrote to the space just before it was closed.
            for (space, _) in FederationPolicies.all { _ = try await admin.setPolicy(nil, of: space) }
            throw BlogError(.invalid, Self.sentence(for: .spaceInUse(space)))
        }
        var setting = former ?? FederationSetting(.on, at: known)
        setting.state = .on
        setting.address = known
        setting.cluster = nil
        setting.isOnlyForAllowed = isOnlyForAllowed ?? setting.isOnlyForAllowed
        if former == nil, domain != setting.site?.host { setting.accountDomain = domain }
        return [whileOpen] + FederationSetting.steps(to: setting, by: name)
    }

    private static func checked(accountDomain text: String, _ former: FederationSetting?) throws(BlogError) -> String {
        // The error below covers every reason why the name cannot be read.
        guard let domain = try? InstanceName.read(text), !domain.contains("@") else {
            throw BlogError(.invalid, "Enter the name of an instance, such as b.example.")
        }
        if let known = former?.site?.accountDomain, known != domain {
            throw BlogError(
                .invalid, "Other instances know this site’s users by the domain \(known), so it cannot change.")
        }
        return domain
    }

    // MARK: - Problems

    /// The address under which the site would federate, and everything that must be solved before.
    /// - Parameters:
    ///   - former: the present setting.
    ///   - wanted: the operator's choice among the addresses of the servers.
    func problems(
        _ former: FederationSetting?, at wanted: String? = nil, among servers: [String]? = nil
    ) async throws -> (address: String, problems: [FederationProblem]) {
        var problems: [FederationProblem] = []
        if try await !accounts.hasAccounts() { problems.append(.noAccounts) }
        let addresses = try await servedAddresses(of: servers)
        let address = addresses.first.map { wanted ?? $0 }
        if let address {
            if SiteAddress(address)?.host.contains(":") ?? true { problems.append(.notSecure(address)) }
            let expected = former?.address ?? address
            // The choice of an operator settles which one is right, but it must be one that a server has.
            let others = wanted == nil ? addresses : addresses.contains(address) ? [address] : addresses
            if let other = others.first(where: { $0 != expected }) {
                problems.append(.otherAddress(other, expected: expected))
            }
        } else {
            problems.append(.noAddress)
        }
        if former == nil, let space = try await spaceInUse() { problems.append(.spaceInUse(space)) }
        return (address ?? "", problems)
    }

    /// The different addresses that the servers have, the latest first.
    /// - Parameter servers: nil for all servers that ever had one.
    private func servedAddresses(of servers: [String]?) async throws -> [String] {
        let found = try await server.readAllPages(ServedAddress.template, from: BlogSpaces.settings)
        var latest: [String: (id: TupleID, address: String)] = [:]
        for stored in found {
            guard let served = ServedAddress(stored.tuple.fields), servers?.contains(served.server) ?? true else {
                continue
            }
            latest[served.server] = (stored.id, served.address)
        }
        var addresses: [String] = []
        for (_, address) in latest.values.sorted(by: { $0.id > $1.id }) where !addresses.contains(address) {
            addresses.append(address)
        }
        return addresses
    }

    /// A space that programs use already. Federation needs it for itself.
    private func spaceInUse() async throws -> String? {
        for space in FederationSpaces.all {
            for arity in 1...Self.defaultFields {
                let any = Template(Array(repeating: .any, count: arity))
                if try await server.count(any, in: space).count > 0 { return space }
            }
        }
        return nil
    }

    /// The largest number of fields that tuples of these spaces have. Longer ones do no harm.
    private static let defaultFields = 6

    package static func sentence(for problem: FederationProblem) -> Phrase {
        switch problem {
        case .noAccounts: Phrase("There are no accounts yet. Other instances can only follow people who have one.")
        case .noAddress: Phrase("No server has a public address. Set “public-address” on all of them first.")
        case .notSecure(let address):
            Phrase("The public address must begin with https:// and have no port. It is \(address).")
        case .otherAddress(let address, let expected):
            Phrase("A server has the public address \(address), but other instances know this site as \(expected).")
        case .noRedirect(let domain, let address):
            Phrase(
                "Other instances cannot find your users until \(domain) redirects /.well-known/webfinger, with its query, to \(address)."
            )
        case .spaceInUse(let space): Phrase("Programs already use the space “\(space)”. Empty it first.")
        case .copy:
            Phrase(
                "Federation is paused, because this is a restored copy of the site. If the original will never run again, resume it on the page /admin/federation, or with “starling admin federation on”."
            )
        case .starting: BlogError.reading.phrase
        }
    }
}

/// The policies of the spaces that exist only for federation.
enum FederationPolicies {
    private static let server = Condition.user(BlogSpaces.server)
    private static let serverOnly = Rule([[server]])
    private static let closed = Policy(write: serverOnly, read: serverOnly, take: serverOnly)

    /// Users write outbox entries in the transactions of their actions, so each entry must name its writer.
    private static let out = Policy(
        write: Rule([[.fieldIsCaller(0), server]]), read: serverOnly, take: serverOnly)

    static let all: [(space: String, policy: Policy)] = FederationSpaces.all.map { space in
        (space, space == FederationSpaces.out ? out : closed)
    }
}
