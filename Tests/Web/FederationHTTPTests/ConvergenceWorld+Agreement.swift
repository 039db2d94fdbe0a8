import Federation
import Synchronization
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

struct Disagreement: Error, CustomStringConvertible {
    let differences: [String]

    var description: String { differences.joined(separator: "; ") }
}

/// Lets time pass until all is quiet, and compares the two sides.
extension ConvergenceWorld {
    func expectAgreement() async throws {
        var differences = ["the site is still at work"]
        let start = site.clock.now
        do {
            try await eventually("both sides agree") {
                try await acceptRequests()
                try expectNoNeedlessRequests()
                if let pause = try await pauseUntilWork(since: start) {
                    site.pass(milliseconds: pause)
                    return false
                }
                differences = try await self.differences()
                // A retry may have begun just before a cache expired.
                if !differences.isEmpty { site.pass(milliseconds: 20_000) }
                return differences.isEmpty
            }
        } catch is NeverCameTrue {
            throw Disagreement(differences: differences)
        }
        try expectNoNeedlessRequests()
        tell("both sides agree")
    }

    private func expectNoNeedlessRequests() throws {
        let needless = mock.use { $0.ledger.needless }
        guard needless.isEmpty else { throw Disagreement(differences: needless) }
    }

    /// The milliseconds that must pass before either side can go on; nil if all is quiet.
    private func pauseUntilWork(since start: UInt64) async throws -> UInt64? {
        let (now, step) = (site.clock.now, FederationLimits.dependencyMilliseconds)
        let settled = try await site.tuples(SettledRecord.template, in: FederationSpaces.hosts).first
            .flatMap { SettledRecord($0.tuple.fields) }
        if try await site.hasActivity(after: settled?.entry ?? TupleID(0)) { return step }
        // The site may retry a hopeless activity for a week. Within the longest pause and its jitter, it has tried all others.
        let (hasHopeless, last) = mock.use { ($0.ledger.hasHopeless, $0.ledger.lastHopeful) }
        let end = hasHopeless ? max(start, last) + FederationLimits.longestPause * 3 / 2 : .max
        if let next = settled?.nextTry, next > 0, next < end { return max(next, now + step) - now }
        if mock.use({ !$0.jobs.isEmpty || !$0.requests.isEmpty }) { return step }
        let handovers = try await site.tuples(KeyHandover.template(), in: FederationSpaces.hosts)
            .compactMap { KeyHandover($0.tuple.fields) }.filter { $0.state != .done }
        if let next = handovers.map(\.nextTry).min() { return max(next, now + step) - now }
        // A claim that a later change has overtaken is never confirmed.
        let claims = try await site.tuples(DeferredActivity.template(), in: FederationSpaces.hosts)
            .compactMap { DeferredActivity($0.tuple.fields) }
        return claims.contains { $0.tried < lastChange + Mock.cacheMilliseconds } ? 60_000 : nil
    }

    private struct Comparison {
        var differences: [String] = []

        mutating func add(_ what: String, _ here: Bool, _ there: Bool) {
            if here != there { differences.append("\(what): \(here) here, and \(there) there") }
        }

        /// Each post is a line of text, by its address.
        mutating func add(
            _ here: [String: String], _ there: [String: String], at host: String, except lost: Set<String>
        ) {
            for id in Set(here.keys).union(there.keys).subtracting(lost).sorted() where here[id] != there[id] {
                differences.append("\(id): \(here[id] ?? "nothing") here, and \(there[id] ?? "nothing") at \(host)")
            }
        }
    }

    private func differences() async throws -> [String] {
        var comparison = Comparison()
        let state = mock.use { $0 }
        let isBlocking = try await self.relation(to: ids.gus)?["blocking"]?.isTrue == true
        comparison.add("Ada blocks", isBlocking, state.adasBlock != nil)
        // A restore does not send a boost again that it has brought back.
        let hasBoost = state.copies[Mock.beaHost]?.boosts.isEmpty == false
        if hasBoost || !lost.contains(boosted) { comparison.add("Ada boosts", try await isBoosted(), hasBoost) }
        let relation = try await relation(to: ids.bea)
        comparison.add("Ada follows", relation?["following"]?.isTrue == true, state.adasFollow != nil)
        comparison.add("Ada waits", relation?["requested"]?.isTrue == true, false)
        comparison.add("Bea follows", relation?["followed_by"]?.isTrue == true, state.beaFollowsAda)
        comparison.add("Carl is suspended", try await isSuspended(ids.carl), state.isCarlSuspended)
        let (isBobSuspended, posts) = try await (isSuspended(ids.bob), posts(by: ids.ada, "&exclude_reblogs=true"))
        for (host, copies) in state.copies {
            comparison.add("Bob is suspended at \(host)", isBobSuspended, !copies.suspended.isEmpty)
        }
        comparison.add(
            posts.mapValues { "\($0.value(at: "content")), pinned \($0["pinned"]?.isTrue == true), orphan false" },
            state.copies[Mock.beaHost]?.posts.mapValues { "\($0.text), pinned \($0.isPinned), orphan \($0.isOrphan)" }
                ?? [:],
            at: Mock.beaHost, except: lost)
        comparison.add(
            posts.filter { $0.value.has(["visibility": "public"]) }.mapValues { $0.value(at: "content") },
            state.copies[Mock.carlHost]?.posts.mapValues(\.text) ?? [:], at: Mock.carlHost, except: lost)
        try await compareRemotePosts(state, &comparison)
        return await comparison.differences + missedMessages(state.ledger) + outdatedKeys()
    }

    private func missedMessages(_ ledger: DeliveryLedger) -> [String] {
        guard mock.traits.lacksSharedInbox else { return [] }
        return messages.flatMap { message in
            Mock.group.filter { !ledger.hasAccepted("\(message)#create", at: "\(Mock.beaHost)/users/\($0)/inbox") }
                .map { "\($0) lacks \(message)" }
        }
    }

    /// An instance trusts a stolen key for as long as it has it.
    private func outdatedKeys() async -> [String] {
        let current = await mock.keyring.publishedKey(of: Mock.ada)
        return mock.keyring.keys.withLock { $0 }.filter { $0.value != current }
            .map { "\($0.key.host) has an old key of \($0.key.actor)" }.sorted()
    }

    private func compareRemotePosts(_ state: Mock.State, _ comparison: inout Comparison) async throws {
        let pins = try await posts(by: ids.bea, "&pinned=true").keys
        for (id, author) in [(ids.bea, Mock.bea)] + (state.isCarlSuspended ? [] : [(ids.carl, Mock.carl)]) {
            let host = RemotePerson.host(of: author)
            let here = try await posts(by: id).filter { $0.value.has(["visibility": "public"]) }.mapValues { post in
                let isPinned = pins.contains(post.value(at: "uri"))
                return "\(post.value(at: "content")), pinned \(isPinned), liked \(post.value(at: "favourited"))"
            }
            var there: [String: String] = [:]
            for (uri, post) in state.own where Mock.author(of: uri) == author {
                let isLiked = state.copies[host]?.liked.contains(uri) == true
                there[uri] = "<p>\(post.text)</p>, pinned \(post.isPinned), liked \(isLiked)"
            }
            comparison.add(here, there, at: host, except: lost)
        }
    }

    func relation(to account: String) async throws -> JSON? {
        try await here.ask("GET", "/api/v1/accounts/relationships?id[]=\(account)").elements.first
    }

    func isBoosted() async throws -> Bool {
        try await here.ask("GET", "/api/v1/statuses/\(boosted)")["reblogged"]?.isTrue == true
    }

    func isSuspended(_ account: String) async throws -> Bool {
        try await here.ask("GET", "/api/v1/accounts/\(account)")["suspended"]?.isTrue == true
    }

    /// An account's posts by their addresses. The first page of a remote profile would make the site fetch it, so this asks for a later one.
    private func posts(by account: String, _ more: String = "") async throws -> [String: JSON] {
        let list = try await here.ask("GET", "/api/v1/accounts/\(account)/statuses?limit=40&max_id=\(Int64.max)\(more)")
        return Dictionary(list.elements.map { ($0.value(at: "uri"), $0) }) { first, _ in first }
    }
}
