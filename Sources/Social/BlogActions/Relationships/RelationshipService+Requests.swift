import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Federation
import Localization
import Timeouts
import TupleSpace

/// People who want to follow somebody who approves each follower.
extension RelationshipService {
    /// The people who wait for a user's approval, newest first.
    package func requests(to name: AccountName, _ page: StatusPage) -> AccountList {
        timelines.accounts(page, where: { $0.listings.isSeen(by: .member(name)) }) { $0.requests.waiting(for: name) }
    }

    package func requestCount(to name: AccountName) -> Int {
        index.read { state in
            let waiting = state.requests.waiting(for: name)
            guard !waiting.isEmpty else { return 0 }
            return waiting.keys.count(where: state.listings.isSeen(by: .member(name)))
        }
    }

    /// - Throws: `notFound` if this person does not wait for the user.
    package func answer(requestBy name: AccountName, isAccepted: Bool, as user: SignedInUser) async throws {
        // Another server may have shown the request already.
        func hasAsked() -> Bool { index.read { $0.requests.hasAsked(name, toFollow: user.name) } }
        if !hasAsked() { try await database.catchUp(.linearizable) }
        guard hasAsked() else { throw BlogError.noRecord }
        guard isAccepted else { return try await removeFollower(name, as: user) }
        let follow = Fact.follow(by: name, user.name)
        let approval = PersonalRecord.approvedFollower(by: user.name, user: .name(name))
        var transaction = try BlogTransaction(for: user, atLeast: .user)
        let request = transaction.add(.read(space: follow.space, .init(follow.template)))
        transaction.add(.takeIfAny(space: approval.kind.space, .init(approval.template)))
        transaction.add(approval.written)
        transaction.federate(.acceptFollower(name, request))
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed {
            // The person has just withdrawn the request.
            throw BlogError.noRecord
        }
    }

    // MARK: - Old tuples

    /// Writes follows anew that are in older tuples, until the task is cancelled. All servers do this, and the first one to take a tuple writes the
    /// new one. See `FollowRequests.mustRenew`.
    package func renewFollows() async {
        while !Task.isCancelled {
            for id in index.read(\.requests.followsToRenew).sorted() {
                do {
                    try await renewFollow(in: id)
                } catch {
                    log.record(error, failingTo: "renew a follow")
                    // There may be thousands, and a busy cluster would refuse the others, too.
                    if (error as? Failure)?.code == .busy { break }
                }
            }
            // A server that starts does not know which tuples were changed before, so this must be quick.
            await Task.pause(for: .seconds(1))
        }
    }

    private func renewFollow(in id: TupleID) async throws {
        let (space, template) = (BlogSpaces.relations, Template(Array(repeating: .any, count: 3)))
        let found = try await server.readAll(template, from: space, page: Page(only: id), consistency: .local)
        guard let fields = found.tuples.first?.tuple.fields else { return }
        // A crash between two commands would lose the follow.
        let old = Transaction.TemplateExpression(exactly: fields)
        try await database.commitIfMatched(
            BlogTransaction(if: .take(space: space, old), [.write(fields, to: space)], federating: .nothing))
    }
}

/// Instances whose people a user does not want to see.
extension RelationshipService {
    package func block(host: String, _ isSet: Bool, as user: SignedInUser) async throws {
        let host = Self.plain(host)
        let record = PersonalRecord.blockedHost(by: user.name, host: .string(host))
        guard isSet else { return try await database.set(record, false, as: user) }
        let isName = host.contains(".") && host.allSatisfy { $0.isLetter || $0.isNumber || ".-_:".contains($0) }
        guard isName, host.utf8.count <= 255 else {
            throw BlogError(.invalid, "Enter the name of an instance, such as b.example.")
        }
        if index.read(\.federation.site)?.owns(host) == true { throw BlogError(.invalid, "This is your own site.") }
        let known = hosts(blockedBy: user.name)
        guard known.count < BlogLimits.blockedHosts || known.contains(host) else {
            throw BlogError(.tooMany, "You already block \(BlogLimits.blockedHosts) instances, the most you can.")
        }
        try await database.set(record, true, as: user)
        // Nothing passes between these people any more, even if the server crashes before all follows have ended.
        let (followed, followers) = index.read { state in
            func isPresent(_ name: AccountName) -> Bool { name.host?.lowercased() == host }
            let following = Array(state.people.followed(by: user.name).keys)
            let followed = following + state.requests.asked(by: user.name)
            let followers = Array(state.follows.followersAndRequesters(of: user.name))
            return (followed.filter(isPresent).sorted(), followers.filter(isPresent).sorted())
        }
        for name in followed { try await unfollow(name, as: user) }
        for name in followers { try await removeFollower(name, as: user) }
    }

    /// The latest first.
    package func hosts(blockedBy name: AccountName) -> [String] {
        index.read { $0.person(name)?.blockedHosts.hosts ?? [] }
    }

    /// People paste addresses of pages and full names.
    private static func plain(_ host: String) -> String {
        let text = host.trimmed.lowercased()
        let rest = text.firstRange(of: "://").map { text[$0.upperBound...] } ?? text[...]
        let name = String((rest.split(separator: "@").last ?? "").prefix { $0 != "/" })
        // The names of accounts have other letters encoded. The caller refuses what is no host name.
        return name.utf8.allSatisfy { $0 < 0x80 } ? name : (try? InstanceName.read(name)) ?? name
    }
}

extension BlogDatabase {
    /// Sets whether somebody approves each new follower. The record must not change without need: its id tells since when follows wait.
    func approveFollowers(_ isSet: Bool, as user: SignedInUser) async throws {
        let record = PersonalRecord.approvesFollowers(by: user.name)
        let (space, template) = (record.kind.space, Transaction.TemplateExpression(record.template))
        var transaction = try BlogTransaction(for: user, atLeast: .user, federating: .changeProfile(of: user.name, nil))
        if isSet {
            transaction.add(.absent(space: space, template))
            transaction.add(record.written)
        } else {
            let taken = transaction.add(.take(space: space, template))
            if index.read({ $0.federation.setting != nil }) {
                // All follow requests are accepted now. Remote followers still have to learn of it.
                transaction.add(PersonalRecord.Kind.acceptingFollowers.step(by: user.name, [.after: taken.id]))
            }
        }
        do {
            try await commit(transaction)
            // A program may have written the tuple several times.
            if !isSet { try await takeAll(record.template, space) }
        } catch let failure as Failure where failure.code == .statementFailed {
            // It was so already.
        }
    }
}
