import BlogModel
import TupleSpace

/// The votes in polls, and the times at which polls end.
///
/// Anybody may write a vote, so `VoteCounts` decides which ones are valid. A poll stays in `ends` until its voters are
/// notified. A local poll then passes to `ended` and `over`, so that other instances get its final totals.
package final class PollTable: IndexTable {
    /// By post and voter.
    @exclusivity(unchecked) private var votes: [TupleID: [AccountName: Vote]] = [:]
    /// Posts with polls, by the end of the poll. An event is here with each of its reminders.
    private let ends = PollEnds()
    /// The ends of local polls that are over, by post, until the server has taken them to send their final totals.
    @exclusivity(unchecked) private var ended: [TupleID: WallTime] = [:]
    /// The same polls, for as long as their final totals may be sent. A server may stop before it has sent them.
    private let over = PollEnds()
    /// The stored results of ended polls, by post, each with the id of its tuple.
    @exclusivity(unchecked) private(set) var results: [TupleID: (id: TupleID, result: PollResult)] = [:]
    /// The ids of the votes that counted when a poll ended, until its result is stored.
    @exclusivity(unchecked) private(set) var countedAtEnd: [TupleID: (end: WallTime, votes: Set<TupleID>)] = [:]
    let events = EventAgenda()
    /// The newest date of each weekly event, by `EventPlan.nextDateDue`.
    let series = PollEnds()
    /// The events that each person has answered.
    @exclusivity(unchecked) private(set) var answered: [AccountName: Set<TupleID>] = [:]
    let cache = KnownVotes()
    let knownAgendas = KnownAgendas()

    var hasEnded: Bool { !ended.isEmpty }
    var postsWithVotes: [TupleID: [AccountName: Vote]].Keys { votes.keys }

    func votes(in post: TupleID) -> [AccountName: Vote].Values { (votes[post] ?? [:]).values }
    func voters(in post: TupleID) -> [AccountName: Vote].Keys { (votes[post] ?? [:]).keys }
    package func hasAnswers(_ post: TupleID) -> Bool {
        votes[post]?.values.contains { $0.question == EventAnswer.question } ?? false
    }
    package func vote(in post: TupleID, by voter: AccountName) -> Vote? { votes[post]?[voter] }

    /// The polls that have ended, and whose voters are not notified yet.
    func due(at now: WallTime, limit: Int = 1_000) -> [(post: TupleID, time: WallTime)] {
        ends.due(at: now, limit: limit)
    }

    func noteEnd(_ end: WallTime, of post: TupleID) {
        ended[post] = end
        over.set(end, of: post, isPresent: true)
    }

    func note(counted votes: Set<TupleID>, in post: TupleID, at end: WallTime) { countedAtEnd[post] = (end, votes) }

    func set(_ result: PollResult, _ id: TupleID, isPresent: Bool) {
        if isPresent {
            results[result.post] = (id, result)
            countedAtEnd[result.post] = nil
        } else if results[result.post]?.id == id {
            results[result.post] = nil
        }
    }

    /// Forgets the polls that have ended by this time.
    func forgetEnds(upTo time: WallTime) {
        for (post, end) in over.due(at: time, limit: .max) { over.set(end, of: post, isPresent: false) }
    }

    func reopen() { for (post, end) in over.due(at: .distantFuture, limit: .max) { ended[post] = end } }

    func takeEnded() -> [TupleID: WallTime] {
        defer { ended = [:] }
        return ended
    }

    /// Each user's first vote counts, until the question changes.
    func change(_ vote: Vote, isPresent: Bool) {
        cache.forget(vote.post)
        defer { if vote.question == EventAnswer.question { noteAnswer(of: vote.by, to: vote.post) } }
        let former = votes[vote.post]?[vote.by]
        if isPresent {
            if let former, former.question == vote.question, former.id < vote.id { return }
            votes[vote.post, default: [:]][vote.by] = vote
        } else if former?.id == vote.id {
            votes[vote.post]?[vote.by] = nil
            if votes[vote.post]?.isEmpty ?? false {
                votes[vote.post] = nil
                countedAtEnd[vote.post] = nil
            }
        }
    }

    private func noteAnswer(of name: AccountName, to post: TupleID) {
        knownAgendas.forget(name)
        if votes[post]?[name]?.question == EventAnswer.question {
            answered[name, default: []].insert(post)
        } else {
            answered[name]?.remove(post)
            if answered[name]?.isEmpty == true { answered[name] = nil }
        }
    }

    /// Adds the poll or the event of a limited post to the agendas, or removes it.
    func schedule(_ question: PostQuestion, of post: TupleID, in topic: String, isPresent: Bool) {
        for time in question.dueTimes { schedule(end: time, of: post, isPresent: isPresent) }
        guard case .event(let plan) = question else { return }
        events.set(plan, of: post, in: topic, isPresent: isPresent)
        if let due = plan.nextDateDue { series.set(due, of: post, isPresent: isPresent) }
        knownAgendas.forgetAll()
    }

    /// Adds the end of a post's poll to the agenda, or removes it. Does nothing for a post without a poll.
    func schedule(end: WallTime?, of post: TupleID, isPresent: Bool) {
        guard let end else { return }
        ends.set(end, of: post, isPresent: isPresent)
        if !isPresent { over.set(end, of: post, isPresent: false) }
    }
}

extension PostQuestion {
    /// The times at which people are notified.
    var dueTimes: [WallTime] {
        switch self {
        case .poll(let poll): [poll.end]
        case .event(let plan): plan.reminderTimes + [plan.currentChase?.time].compactMap { $0 }
        }
    }
}

/// Posts in the order in which their polls end.
struct PollEnds {
    private struct Row: FlatRow, FlatKey {
        var end: WallTime
        @FlatID var post: TupleID

        var key: Self { self }

        static func < (one: Self, other: Self) -> Bool { (one.end, one.post) < (other.end, other.post) }
    }

    private let rows = StoredTable<Row>()

    func set(_ end: WallTime, of post: TupleID, isPresent: Bool) {
        if isPresent { rows.set(Row(end: end, post: post)) } else { rows.remove(Row(end: end, post: post)) }
    }

    /// The polls that have ended by now, earliest first.
    func due(at now: WallTime, limit: Int = 1_000) -> [(post: TupleID, time: WallTime)] {
        var due: [(post: TupleID, time: WallTime)] = []
        rows.forEach(from: Row(end: .epoch, post: .zero), to: Row(end: now, post: .max)) { row in
            due.append((row.post, row.end))
            return due.count < limit
        }
        return due
    }
}
