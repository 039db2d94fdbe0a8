import ByteCoding
import Raft
import TupleSpace

extension Replica {
    /// Handles a client's query.
    /// - Parameter query: an encoded `Query`.
    /// - Parameter timeout: how long a `read` without a match waits, by this server's clock. Ignored for other queries.
    public mutating func query(
        _ token: RequestToken, query: UnsafeRawBufferPointer, consistency: Consistency, timeout: Timeout,
        as credential: Credential = .anonymous
    ) {
        guard query.count <= Limits.commandBytes else {
            return effects.reply(
                .failed(
                    Failure(
                        .malformed, "the query has \(query.count) bytes; the limit is \(Limits.commandBytes)")),
                to: token)
        }
        guard stateRepair == nil else { return effects.reply(.failed(.lacksState), to: token) }
        let limit = settings.maximumPendingReads
        guard reads.count < limit else {
            return effects.reply(
                .failed(Failure(.busy, "this server holds \(limit) unanswered reads, which is its limit")), to: token)
        }
        let read = ReadRounds.Read(
            token: token, query: [UInt8](query), credential: credential, timeout: timeout,
            deadline: now.advanced(byMilliseconds: settings.answerTimeoutMilliseconds))
        switch consistency {
        case .local:
            if hasReachedFloor { serve(read) } else { reads.rounds.wait(read, for: .zero) }
        case .sequential(let position):
            if position.index <= machine.appliedIndex, snapshots.installing == nil, hasReachedFloor {
                serve(read)
            } else {
                reads.rounds.wait(read, for: LogIndex(position.index))
                note(unreached: position, token, until: read.deadline)
            }
        case .linearizable:
            if settings.mutations.contains(.readsWithoutBarrier) { return serve(read) }
            reads.rounds.gather(read)
        }
    }

    mutating func beginReads() {
        guard reads.rounds.hasGathered, raft.leader != nil else { return }
        fail(reads.rounds.overdueAfterFailedRounds(at: lateness))
        guard reads.rounds.hasGathered else { return }
        step(.read(context: reads.rounds.beginRound()))
    }

    mutating func serveReads() {
        let applied = settings.mutations.contains(.readsBeforeApply) ? LogIndex(.max) : appliedIndex
        guard snapshots.installing == nil, hasReachedFloor else { return }
        for read in reads.rounds.ready(at: applied) { serve(read) }
    }

    var hasRoomForReplies: Bool { effects.replyBytes.count < settings.replyBytesPerPass && readPause == nil }

    /// The time until which reads wait for a write; nil if they need not.
    var readPause: MonotonicTime? {
        guard let last = reads.lastLargeReply, raft.commit < last.next,
            raft.commit < raft.lastIndex || commands.pending.inFlightCount > 0
        else { return nil }
        let end = last.time.advanced(byMilliseconds: settings.readPauseMilliseconds)
        return now < end ? end : nil
    }

    private mutating func serve(_ read: ReadRounds.Read) {
        guard reads.deferred.isEmpty, hasRoomForReplies else { return reads.deferred.append(.read(read)) }
        answer(read)
    }

    /// Creates deferred replies, in the order in which they were deferred. Call this first in a pass.
    mutating func serveDeferred() {
        while hasRoomForReplies, let item = reads.deferred.next() {
            switch item {
            case .read(let read): answer(read)
            case .reply(let token, let reply): effects.reply(reply, to: token)
            case .answer(let token, let reply, let position):
                reply.withUnsafeBytes { effects.reply(encoded: $0, to: token, at: position) }
            }
        }
    }

    private mutating func answer(_ read: ReadRounds.Read) {
        if let command = read.command { return reconsider(command, read.token) }
        let start = effects.replyBytes.count
        let isAnswered = read.query.withUnsafeBytes {
            machine.answer(
                encoded: $0, as: read.credential, lookingAt: settings.tuplesPerAnswer, into: &effects.replyBytes)
        }
        guard isAnswered else {
            let mayReadFile = machine.tuplesInFile > 0 && read.query.withUnsafeBytes(machine.mayConcernDisk)
            return answerApart(read, in: mayReadFile ? .file : .long)
        }
        if effects.replyBytes.count - start >= settings.largeReplyBytes {
            reads.lastLargeReply = (now, raft.lastIndex.next)
        }
        let isNothing = effects.replyBytes.bytes[start] == Reply.noMatchCode
        if isNothing, read.timeout != .none, let (space, template) = Query.waitable(read.query) {
            effects.replyBytes.bytes.removeSubrange(start...)
            watch(read, space, template, until: deadline(read.timeout))
            return
        }
        effects.replies.append(.init(token: read.token, range: start..<effects.replyBytes.count, position: position))
    }

    private func deadline(_ timeout: Timeout) -> MonotonicTime {
        switch timeout {
        case .forever: MonotonicTime(nanoseconds: .max)
        case .milliseconds(let ms): now.advanced(byMilliseconds: min(ms, Limits.timeoutMilliseconds))
        }
    }

    @discardableResult
    private mutating func watch(
        _ read: ReadRounds.Read, _ space: String, _ template: Template, until deadline: MonotonicTime
    ) -> Bool {
        let limit = settings.maximumWatches
        guard reads.watches.count < limit else {
            effects.reply(
                .failed(Failure(.busy, "\(limit) reads wait at this server, which is its limit")), to: read.token)
            return false
        }
        reads.watches.insert(
            read.token, .init(space: space, template: template, credential: read.credential, deadline: deadline))
        return true
    }

    mutating func reviewReads() {
        for token in reads.watches.takeExpired(at: now) { effects.reply(.noMatch, to: token) }
        fail(reads.rounds.overdue(at: lateness))
        reviewPositions()
    }

    private mutating func fail(_ late: [ReadRounds.Read]) {
        counters.failedCommands += UInt64(late.count { $0.command != nil })
        for read in late { effects.reply(.failed(reason(whyLate: read)), to: read.token) }
    }

    // MARK: - Long queries

    private mutating func answerApart(_ read: ReadRounds.Read, in lane: LongReadsToAnswer.Lane) {
        let (limit, bytes) = (settings.maximumLongReads, settings.maximumLongReadBytes)
        guard reads[lane].count < limit, reads[lane].byteCount + read.query.count <= bytes else {
            let what = reads[lane].count < limit ? "\(bytes) bytes of reads" : "\(limit) reads"
            return effects.reply(
                .failed(
                    Failure(.busy, "\(what) that examine very many tuples are waiting, which is this server's limit")),
                to: read.token)
        }
        reads[lane].append(read)
    }

    /// Starts to answer long queries on other threads.
    mutating func beginLongReads() {
        guard reads.canBeginLane, snapshots.installing == nil else { return }
        for lane in LongReadsToAnswer.Lane.allCases where reads[lane].canBegin { begin(lane) }
    }

    /// A read that may wait begins to watch before its query runs, so that it misses no tuple.
    private mutating func begin(_ lane: LongReadsToAnswer.Lane) {
        let begun = reads[lane].begin(atMost: settings.longReadsPerPicture)
        guard !begun.isEmpty else { return }
        for read in begun.flatMap(\.reads) where read.timeout != .none {
            guard let (space, template) = Query.waitable(read.query) else { continue }
            if !watch(read, space, template, until: MonotonicTime(nanoseconds: .max)) { reads[lane].forget(read.token) }
        }
        let needsHolders = begun.contains { StateMachine.asksForHolders($0.question.query) }
        effects.longReads.append(
            LongReadsToAnswer(
                picture: needsHolders ? machine.pictureWithHolders() : machine.picture(),
                questions: begun.map(\.question), position: position, lane: lane,
                limit: lane == .file ? settings.tuplesPerAnswer : .max))
    }

    /// Handles the answers to `effects.longReads`.
    public mutating func answered(_ answers: LongReadsToAnswer.Answers) {
        for (askers, reply) in zip(reads[answers.lane].end(), answers.replies) {
            for read in askers {
                if read.timeout != .none, Query.waitable(read.query) != nil {
                    // Skip reads that an event has answered meanwhile.
                    guard reads.watches[read.token] != nil else { continue }
                    if reply?.first == Reply.noMatchCode {
                        reads.watches.setDeadline(of: read.token, deadline(read.timeout))
                        continue
                    }
                    reads.watches.forget(read.token)
                }
                guard let reply else {
                    answerApart(read, in: .long)
                    continue
                }
                if hasRoomForReplies {
                    reply.withUnsafeBytes { effects.reply(encoded: $0, to: read.token, at: answers.position) }
                } else {
                    reads.deferred.append(.answer(read.token, reply, answers.position))
                }
            }
        }
    }
}

extension Query {
    /// The space and the template of an encoded `read`, which is the only query that can wait. Nil for any other query.
    static func waitable(_ bytes: [UInt8]) -> (space: String, template: Template)? {
        bytes.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            guard case .read(let space, let template) = try? Query(from: &reader) else { return nil }
            return (space, template)
        }
    }
}
