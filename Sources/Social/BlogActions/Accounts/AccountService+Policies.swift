import BlogModel
import BlogStore
import BlogText
import Timeouts
import TupleSpace

/// The policies of the microblog's spaces, and their upgrade from earlier versions.
extension AccountService {
    func setPolicies() async throws {
        for (space, policy) in BlogPolicies.all { _ = try await admin.setPolicy(policy, of: space) }
        if try await admin.policy(of: nil).policy == nil {
            _ = try await admin.setPolicy(BlogPolicies.fallback, of: nil)
        }
    }

    /// Replaces the policies of an earlier program. Ends when that is done.
    package func renewPolicies() async {
        // This server gets no event when another one makes the first account.
        while !Task.isCancelled, await log.attempt(to: "upgrade the policies", renewIfSetUp) != true {
            await Task.pause(for: .seconds(5))
        }
    }

    /// - Returns: false if the site has no account yet.
    private func renewIfSetUp() async throws -> Bool {
        guard try await hasAccounts() else { return false }
        // If an earlier program made the first account, it did not delete the setup secrets, which only newer servers know.
        try await forgetSetupSecrets()
        try await dropHeldByStrangers()
        try await renewFormerPolicies()
        try await database.openLimited()
        let access = AccessService(database: database)
        try await access.guardPolicies(for: access.read())
        try await ProgramAccess(database: database).closeAfterUpgrade()
        return true
    }

    /// Does again what `renewPolicies` does for privacy, after a restore has repeated the policies of an earlier release.
    package func renewPrivacy() async throws {
        guard try await hasAccounts() else { return }
        let access = AccessService(database: database)
        try await access.guardPolicies(for: access.read())
        try await ProgramAccess(database: database).closeUnlessChosen()
    }

    /// Whether `renewPrivacy` turns the earlier policy into the other one.
    package static func isRenewal(_ policy: Policy?, of earlier: Policy) -> Bool {
        var guarded = earlier
        guarded.read.clauses.append(AccessService.guardOfPeople)
        return policy == guarded || (earlier == BlogPolicies.fallback && policy == ProgramAccess.closing(earlier))
    }

    /// Policies that somebody chose themselves stay as they are.
    private func renewFormerPolicies() async throws {
        for (space, former) in BlogPolicies.former where try await admin.policy(of: space).policy == former {
            guard let today = BlogPolicies.all.first(where: { $0.space == space }) else { continue }
            if space == BlogSpaces.posts { try await foldTopicRights() }
            _ = try await admin.setPolicy(today.policy, of: space)
        }
    }

    /// Copies the rights of topics with capitals to the folded names that policies look for. Several servers may do this at once.
    private func foldTopicRights() async throws {
        for arity in 2...3 {
            let any = Template(Array(repeating: .any, count: arity))
            for right in try await server.readAllPages(any, from: BlogSpaces.topics) {
                try await addFolded(right.tuple.fields)
            }
        }
    }

    private func addFolded(_ right: [Value]) async throws {
        guard let name = right[TopicRight.topicPosition].text else { return }
        let steps = Spelling.all(ofTopic: name).dropFirst().flatMap { spelling -> [Transaction.Step] in
            var folded = right
            folded[TopicRight.topicPosition] = .string(spelling)
            return [
                .takeIfAny(space: BlogSpaces.topics, .init(exactly: folded)),
                .write(folded, to: BlogSpaces.topics),
            ]
        }
        guard !steps.isEmpty else { return }
        // The guard fails if somebody has removed the right meanwhile.
        let guarded = Transaction.Guard.read(space: BlogSpaces.topics, .init(exactly: right))
        try await database.submit(BlogTransaction(if: guarded, steps))
    }
}
