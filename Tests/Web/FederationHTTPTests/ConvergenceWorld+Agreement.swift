import Federation
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

/// Lets time pass until all is quiet, and compares the two sides.
extension ConvergenceWorld {
    func expectAgreement() async throws {
        var differences = ["the site is still at work"]
        do {
            try await eventually("both sides agree") {
                try await acceptRequests()
                if let pause = try await pauseUntilWork() {
                    site.pass(milliseconds: pause)
                    return false
                }
                differences = try await self.differences()
                // A retry may have begun just before a cache expired.
                if !differences.isEmpty { site.pass(milliseconds: 20_000) }
                return differences.isEmpty
            }
        } catch is NeverCameTrue {
            try #require(differences.isEmpty, "after the actions \(history.joined(separator: " "))")
        }
    }

    /// The milliseconds that must pass before either side can go on; nil if all is quiet.
    private func pauseUntilWork() async throws -> UInt64? {
        let (now, step) = (site.clock.now, FederationLimits.dependencyMilliseconds)
        let settled = try await site.tuples(SettledRecord.template, in: FederationSpaces.hosts).first
            .flatMap { SettledRecord($0.tuple.fields) }
        if try await site.hasActivity(after: settled?.entry ?? TupleID(0)) { return step }
        if let next = settled?.nextTry, next > 0 { return max(next, now + step) - now }
        if mock.use({ !$0.jobs.isEmpty || !$0.requests.isEmpty }) { return step }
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
        let relation = try await here.ask("GET", "/api/v1/accounts/relationships?id[]=\(ids.bea)").elements.first
        comparison.add("Ada follows", relation?["following"]?.isTrue == true, state.adasFollow != nil)
        comparison.add("Ada waits", relation?["requested"]?.isTrue == true, false)
        comparison.add("Bea follows", relation?["followed_by"]?.isTrue == true, state.beaFollowsAda)
        comparison.add("Carl is suspended", try await isSuspended(ids.carl), state.isCarlSuspended)
        let (isBobSuspended, posts) = try await (isSuspended(ids.bob), posts(by: ids.ada))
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
        return comparison.differences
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

    private func isSuspended(_ account: String) async throws -> Bool {
        try await here.ask("GET", "/api/v1/accounts/\(account)")["suspended"]?.isTrue == true
    }

    /// An account's posts by their addresses. The first page of a remote profile would make the site fetch it, so this asks for a later one.
    private func posts(by account: String, _ more: String = "") async throws -> [String: JSON] {
        let list = try await here.ask("GET", "/api/v1/accounts/\(account)/statuses?limit=40&max_id=\(Int64.max)\(more)")
        return Dictionary(list.elements.map { ($0.value(at: "uri"), $0) }) { first, _ in first }
    }
}
