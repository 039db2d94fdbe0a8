import Raft
import TupleSpace

/// Passes queries to the lanes of `LongReadsToAnswer`, and their answers to the clients.
extension Replica {
    mutating func answerApart(_ read: ReadRounds.Read, in lane: LongReadsToAnswer.Lane) {
        let refusal = reads[lane].held.refusal(
            ofBytes: read.query.count, for: read.reader,
            limit: (settings.maximumLongReads, settings.maximumLongReadBytes), "reads that examine very many tuples")
        if let refusal { return refuse(read, refusal) }
        if lane == .costly { noteCostly(read.reader) }
        reads[lane].append(read)
    }

    /// Starts to answer long queries on other threads.
    mutating func beginLongReads() {
        guard reads.canBeginLane, snapshots.installing == nil else { return }
        for lane in LongReadsToAnswer.Lane.forQueries where reads[lane].canBegin { begin(lane) }
    }

    /// A read that may wait begins to watch before its query runs, so that it misses no tuple.
    private mutating func begin(_ lane: LongReadsToAnswer.Lane) {
        let begun = reads[lane].begin(atMost: lane == .costly ? 1 : settings.longReadsPerPicture)
        for (question, askers) in begun where askers.contains(where: { $0.timeout != .none }) {
            guard let filter = EventFilter(read: question.query) else { continue }
            for read in askers where read.timeout != .none {
                if !watch(read, filter, until: Watches.never) { reads[lane].forget(read.token) }
            }
        }
        let needsHolders = begun.contains { StateMachine.asksForHolders($0.question.query) }
        effects.longReads.append(
            LongReadsToAnswer(
                .questions(begun.map(\.question), position), in: lane,
                from: needsHolders ? machine.pictureWithHolders() : machine.picture(), settings))
    }

    /// Handles the answers to `effects.longReads`.
    public mutating func answered(_ answers: LongReadsToAnswer.Answers) {
        switch answers.content {
        case .page(let page, let start, let token): scanned(page, after: start, for: token)
        case .objections(let objections, let lane): inspected(objections, in: lane)
        case .replies(let replies, let lane, let position):
            for (askers, reply) in zip(reads[lane].end(), replies) {
                guard let reply else {
                    for read in askers { promote(read, from: lane) }
                    continue
                }
                answer(askers, with: reply, at: position)
            }
        }
    }

    /// Moves a read that is too long for its lane to the next one.
    private mutating func promote(_ read: ReadRounds.Read, from lane: LongReadsToAnswer.Lane) {
        guard lane == .costly else { return answerApart(read, in: lane == .file ? .long : .costly) }
        let limit = settings.workPerQuery / 1_000_000
        refuse(
            read,
            Failure(
                .templateTooBroad,
                "the query needs more than the limit of \(limit) ms of work; use more literals or a simpler regex"))
    }

    private mutating func answer(_ askers: [ReadRounds.Read], with reply: [UInt8], at position: Position) {
        for read in askers {
            if reply.first == Reply.noMatchCode, reads.watches[read.token] != nil {
                reads.watches.setDeadline(of: read.token, deadline(read.timeout))
                continue
            }
            reads.watches.forget(read.token)
            let answer = DeferredReplies.Answer(
                token: read.token, reader: read.reader, reply: reply, position: position,
                isCopy: read.token != askers.last?.token)
            if let refusal = sendOrDefer(answer) { refuse(read, refusal) }
        }
    }
}
