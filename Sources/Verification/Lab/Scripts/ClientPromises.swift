import Simulation

/// A request and its result, as its client saw them. Times are virtual nanoseconds.
struct ClientCall {
    let request: RunScript.Request
    let client: Int
    var server: Int
    let began: UInt64
    /// Nil without a result. The request may then have been done at any time, or never.
    var ended: UInt64?
    /// The tuples that a take or a read has returned.
    var found: [String] = []

    var place: String { "at \(RunScript.name(server))" }

    var isRead: Bool { if case .read = request { true } else { false } }

    func precedes(_ other: ClientCall) -> Bool { ended.map { $0 <= other.began } ?? false }

    func writes(_ word: String) -> Bool { if case .write(word, _) = request { true } else { false } }

    func hasTaken(_ word: String) -> Bool { if case .take = request { found == [word] } else { false } }

    func wouldTake(_ word: String) -> Bool {
        if case .take(let wanted, _) = request { wanted ?? word == word } else { false }
    }

    /// The earliest time at which the written tuple may expire. Leaders round their time to milliseconds.
    var expiry: UInt64? {
        guard case .write(_, let lease?) = request else { return nil }
        return began + (lease - min(lease, 5)) * 1_000_000
    }
}

/// Checks what the cluster promises to its clients. It knows only their calls, and nothing of servers or rules.
struct ClientPromises {
    struct Harm {
        var name: String
        /// The results that show the harm.
        var evidence: String

        var sentence: String { "\(name): \(evidence)." }
    }

    let calls: [ClientCall]

    /// Describes the promise that the latest result breaks, if any.
    func harm(in latest: ClientCall) -> Harm? {
        for call in calls {
            guard case .write(let word, _) = call.request else { continue }
            if let harm = surplus(of: word, in: latest) ?? loss(of: word, in: latest) { return harm }
        }
        guard LinearizabilityChecker.check(operations, from: WordSpace(), budget: 2_000) == .notLinearizable else {
            return nil
        }
        return Harm(
            name: "The results contradict each other",
            evidence: "no single order of the requests explains what client \(latest.client + 1) gets \(latest.place)")
    }

    private func surplus(of word: String, in latest: ClientCall) -> Harm? {
        let (written, takes) = (calls.count { $0.writes(word) }, calls.filter { $0.hasTaken(word) })
        if takes.count > written {
            let takers = takes.map { "client \($0.client + 1) \($0.place)" }.joined(separator: ", and to ")
            return Harm(name: "A tuple is taken twice", evidence: "“\(word)” has gone to \(takers)")
        }
        let (seen, earlier) = (latest.found.count { $0 == word }, takes.filter { $0.precedes(latest) })
        guard seen + earlier.count > written else { return nil }
        let finding = "client \(latest.client + 1) finds “\(word)” \(latest.place)"
        guard let take = earlier.last else {
            return Harm(name: "A write is done twice", evidence: "\(finding) \(seen) times")
        }
        return Harm(
            name: "A taken tuple is back",
            evidence: "\(finding), although client \(take.client + 1) has taken it \(take.place)")
    }

    private func loss(of word: String, in latest: ClientCall) -> Harm? {
        let showsAll = latest.isRead || latest.wouldTake(word) && latest.found.isEmpty
        guard showsAll, let now = latest.ended else { return nil }
        let promised = calls.filter { $0.writes(word) && $0.precedes(latest) && $0.expiry ?? .max > now }
        let perhapsTaken = calls.count { $0.ended == nil ? $0.wouldTake(word) : $0.hasTaken(word) }
        let seen = latest.found.count { $0 == word }
        guard let write = promised.last, seen + perhapsTaken < promised.count else { return nil }
        return Harm(
            name: "An acknowledged write is gone",
            evidence: "client \(write.client + 1) wrote “\(word)” \(write.place), "
                + "and no client has taken it, but client \(latest.client + 1) does not find it \(latest.place)")
    }

    /// The checker lets operations overlap that touch, but a script sends a request after the previous result.
    private var operations: [LinearizabilityChecker<WordSpace>.Operation] {
        var all: [LinearizabilityChecker<WordSpace>.Operation] = []
        for (id, call) in calls.enumerated() {
            if call.isRead, call.ended == nil { continue }
            all.append(
                .init(input: .call(id, call.request), began: call.began + 1, ended: call.ended, output: call.found))
            if let expiry = call.expiry {
                all.append(.init(input: .expire(id), began: expiry, ended: nil, output: nil))
            }
        }
        return all
    }
}

/// The space of a script, as one server without faults would keep it.
private struct WordSpace: SequentialObject {
    enum Input {
        case call(Int, RunScript.Request)
        case expire(Int)
    }

    private struct Written: Hashable {
        var call: Int
        var word: String
    }

    private var tuples: [Written] = []

    func performing(_ input: Input, answering output: [String]?) -> WordSpace? {
        var (next, found) = (self, [String]())
        switch input {
        case .expire(let id): next.tuples.removeAll { $0.call == id }
        case .call(let id, .write(let word, _)): next.tuples.append(Written(call: id, word: word))
        case .call(_, .read): found = tuples.map(\.word)
        case .call(_, .take(let word, _)):
            guard let index = tuples.firstIndex(where: { word == nil || $0.word == word }) else { break }
            found = [next.tuples.remove(at: index).word]
        }
        return output == nil || output == found ? next : nil
    }
}
