import ByteCoding
import Raft
import Replica
import TupleSpace

/// Carries out one pass of a server's shell, by the rules of `Replica`.
extension SimulatedCluster {
    func pass(_ server: SimulatedServer) {
        guard let process = server.process else { return }
        process.isPassPlanned = false
        guard !server.isPaused else { return }
        process.passes += 1
        process.replyIndices.removeAll(keepingCapacity: true)
        process.replica.advance(to: server.clock(now), wallMilliseconds: server.wall(now))
        noteReplies(process)
        if !process.inbox.isEmpty {
            var inbox: [ServerProcess.Inbound] = []
            swap(&inbox, &process.inbox)
            for input in inbox {
                hand(input, to: process)
                if haltsForLostCommit(server, process) { return }
                noteReplies(process)
            }
            inbox.removeAll(keepingCapacity: true)
            if process.inbox.isEmpty { swap(&inbox, &process.inbox) }
        }
        process.replica.flush()
        noteReplies(process)
        // Messages and writes are performed before replies, as a real server does.
        while process.replica.applyCommitted() { noteReplies(process) }
        finishPass(server, process)
        if options.sleepsUntilDue == true { sleep(server, process) }
    }

    /// Plans the next pass. If the server stands still or has crashed, the pass after that does this.
    private func sleep(_ server: SimulatedServer, _ process: ServerProcess) {
        guard server.process === process, !server.isPaused else { return }
        let pause = server.nanoseconds(until: process.replica.planPass(at: server.clock(now)))
        process.wakesAt = now + max(pause, 20_000)
        plan(.tick(server: server.number, life: server.life), at: process.wakesAt)
    }

    private func hand(_ input: ServerProcess.Inbound, to process: ServerProcess) {
        switch input {
        case .peer(let sender, let bytes):
            recordArrival(of: bytes, at: process)
            do {
                try process.replica.receive(bytes, from: sender)
            } catch {
                checker.report("what servers say can be read", "\(process.replica.id): \(error)")
            }
        case .request(let request):
            let token = process.takeToken()
            process.requests[token] = request
            switch request.body {
            case .command(let header, let operation):
                operation.withUnsafeBytes { process.replica.command(token, header: header, operation: $0) }
            case .query(_, let bytes, let consistency, let timeout, let credential):
                bytes.withUnsafeBytes {
                    process.replica.query(
                        token, query: $0, consistency: consistency, timeout: timeout, as: credential)
                }
            }
        case .cluster(let request):
            let token = process.takeToken()
            process.operatorRequests[token] = request
            process.replica.clusterRequest(token, request.request)
        case .subscribe(let subscription):
            let token = process.takeToken()
            process.subscriptions.append((token, subscription))
            process.replica.subscribe(
                token, space: subscription.space, template: subscription.template, after: subscription.position,
                as: subscription.credential)
        case .unsubscribe(let client):
            for (token, subscription) in process.subscriptions where subscription.client == client {
                process.replica.forget(token)
            }
            process.subscriptions.removeAll { $0.subscription.client == client }
        case .connectionLost(let peer): process.replica.connectionLost(peer)
        case .keepAlive(let session): process.replica.keepAlive(session)
        case .stored(let sequence): process.replica.stored(sequence)
        case .snapshotTaken(let metadata, let keepFrom):
            process.replica.snapshotTaken(metadata, keepFrom: keepFrom)
        case .snapshotRead(let read, let bytes, let total):
            process.replica.snapshotRead(read, bytes.map { ($0, total) })
        case .chunkStored(let sender, let index, let next, let metadata):
            process.replica.snapshotChunkStored(from: sender, index: index, nextOffset: next, complete: metadata)
        case .installed(let machine, let metadata):
            if process.replica.lacksState { statistics.repairs += 1 }
            process.replica.installed(machine, metadata)
            statistics.snapshotsInstalled += 1
        case .takeSnapshot: process.replica.takeSnapshot()
        case .answered(let answers): process.replica.answered(answers)
        case .applied(let result):
            process.replica.applied(result)
            statistics.longEntries += 1
        case .moved(let result): process.replica.moved(result)
        }
    }

    /// Notes the applied index of each reply: the one at which it was made, or that of the snapshot from which a long read was answered.
    private func noteReplies(_ process: ServerProcess) {
        guard process.replica.effects.replies.count > process.replyIndices.count else { return }
        let applied = process.replica.appliedIndex
        for reply in process.replica.effects.replies.dropFirst(process.replyIndices.count) {
            process.replyIndices.append(reply.position.map { LogIndex($0.index) } ?? applied)
        }
    }

    private func finishPass(_ server: SimulatedServer, _ process: ServerProcess) {
        guard !endsForTupleFile(server, process) else { return }
        observe(server, process)
        guard !hasEnded, !process.replica.effects.isEmpty else { return }
        swap(&process.replica.effects, &process.spareEffects)
        var performance = Performance(
            effects: process.spareEffects, replyIndices: process.replyIndices,
            steps: steps(process.spareEffects, writesFirst: random.chance(percent: 50)))
        process.spareEffects = ReplicaEffects()
        perform(&performance, of: server, process)
        considerForgetting(server, process)
        if performance.effects.givesUpLog, server.process === process { giveUpLog(server, process) }
    }

    private func steps(_ effects: ReplicaEffects, writesFirst: Bool) -> [Performance.Step] {
        var steps: [Performance.Step] = []
        steps.reserveCapacity(effects.messages.count + effects.replies.count + 2)
        if writesFirst, !effects.writes.isEmpty { steps.append(.writes) }
        for i in effects.messages.indices { steps.append(.message(i)) }
        if !writesFirst, !effects.writes.isEmpty { steps.append(.writes) }
        for i in effects.replies.indices { steps.append(.reply(i)) }
        for i in effects.events.indices { steps.append(.events(i)) }
        for i in effects.endedSubscriptions.indices { steps.append(.endedSubscription(i)) }
        for i in effects.clusterOutcomes.indices { steps.append(.outcome(i)) }
        for i in effects.longReads.indices { steps.append(.answerLongReads(i)) }
        if effects.entryToApply != nil { steps.append(.applyEntry) }
        if effects.tuplesToMove != nil { steps.append(.moveTuples) }
        if effects.snapshotToTake != nil { steps.append(.takeSnapshot) }
        if effects.snapshotToLoad != nil { steps.append(.loadSnapshot) }
        for i in effects.snapshotReads.indices { steps.append(.readSnapshot(i)) }
        for i in effects.snapshotChunks.indices { steps.append(.storeChunk(i)) }
        return steps
    }

    // MARK: - Effects

    /// Carries out effects one after another. A planned crash or pause may interrupt them.
    func perform(_ performance: inout Performance, of server: SimulatedServer, _ process: ServerProcess) {
        var limit = Int.max
        if let interruption = server.interruption { limit = performance.next + interruption.afterEffects }
        while performance.next < performance.steps.count {
            if performance.next >= limit { return interrupt(performance, server, process) }
            performStep(performance.steps[performance.next], performance, server, process)
            performance.next += 1
        }
        if let reason = performance.effects.fatal {
            checker.report("no server finds itself diverged", "\(name(server)): \(reason)")
        }
        for notice in performance.effects.notices {
            if trace.isReadable, let words = words(notice) { trace.note(now, "\(name(server)) \(words)") }
            if case .diverged = notice { checker.report("replicas agree", "\(name(server)) notes \(notice)") }
            if case .peerForgot(let id, _) = notice, self.server(id)?.hasEverLostData == false {
                checker.report("no healthy server is called damaged", "\(name(server)) notes \(notice)")
            }
            if case .lost = notice { checker.report("committed entries stay", "\(name(server)) notes \(notice)") }
        }
        if performance.effects.fatal != nil {
            halt(server, because: "the others contradict what it has already applied")
        }
    }

    private func interrupt(_ performance: Performance, _ server: SimulatedServer, _ process: ServerProcess) {
        guard let interruption = server.interruption else { return }
        server.interruption = nil
        switch interruption {
        case .crash(_, let loss):
            trace.fault(
                now,
                "\(name(server)) crashes before action \(performance.next + 1) of \(performance.steps.count), \(loss.words)"
            )
            crash(server, loss)
            planRestart(server)
        case .pause(_, let nanoseconds):
            process.remaining = performance
            pause(server, nanoseconds: nanoseconds)
        }
    }

    private func performStep(
        _ step: Performance.Step, _ performance: Performance, _ server: SimulatedServer, _ process: ServerProcess
    ) {
        let effects = performance.effects
        switch step {
        case .message(let i): send(effects.messages[i], from: server)
        case .writes: store(effects.writes, server, process)
        case .reply(let i): answer(effects.replies[i], effects.replyBytes, performance.replyIndices[i], server, process)
        case .events(let i): tell(effects.events[i], server, process)
        case .endedSubscription(let i):
            let (token, failure) = effects.endedSubscriptions[i]
            ended(failure, process.subscriptions.first { $0.token == token }?.subscription, server)
            process.subscriptions.removeAll { $0.token == token }
        case .outcome(let i):
            let (token, outcome) = effects.clusterOutcomes[i]
            guard let request = process.operatorRequests.removeValue(forKey: token) else {
                return checker.report("one outcome to a request", "\(name(server)) tells \(outcome), unasked")
            }
            tell(outcome, of: request, server)
        case .answerLongReads(let i):
            let reads = effects.longReads[i]
            // Some reads of a tuple file outlast a whole snapshot and its move.
            let isSlow = faults.contains(.tupleFiles) && server.random.chance(percent: 30)
            plan(
                .longReadsDone(server: server.number, life: server.life, reads),
                after: diskDelay(server) * 2 + (isSlow ? 400_000_000 : 0))
        case .applyEntry:
            guard let entry = effects.entryToApply else { return }
            plan(.entryApplied(server: server.number, life: server.life, entry), after: diskDelay(server) * 2)
        case .moveTuples:
            process.moveInFlight = effects.tuplesToMove
            plan(
                .tuplesMoved(server: server.number, life: server.life),
                after: diskDelay(server) + server.random.below(30_000_000 as UInt64))
        case .takeSnapshot:
            guard let snapshot = effects.snapshotToTake else { return }
            process.snapshotInFlight = snapshot
            // A crash must be likely between the beginning of a snapshot and its move.
            let pause = faults.contains(.tupleFiles) ? server.random.below(80_000_000 as UInt64) : 0
            plan(.snapshotWritten(server: server.number, life: server.life), after: diskDelay(server) * 4 + pause)
        case .loadSnapshot:
            guard let metadata = effects.snapshotToLoad else { return }
            plan(.snapshotLoaded(server: server.number, life: server.life, metadata), after: diskDelay(server))
        case .readSnapshot(let i):
            plan(
                .snapshotRead(server: server.number, life: server.life, effects.snapshotReads[i]),
                after: diskDelay(server))
        case .storeChunk(let i):
            let (sender, chunk) = effects.snapshotChunks[i]
            plan(
                .chunkWritten(server: server.number, life: server.life, from: sender, chunk), after: diskDelay(server))
        }
    }

    private func send(_ message: ReplicaEffects.PeerBytes, from server: SimulatedServer) {
        guard let to = numbers[message.to], to != server.number else { return }
        statistics.messages += 1
        if checker.violation == nil { checkMessage(message, from: server, to: to) }
        if let drops, let decoded = try? message.bytes.withUnsafeBytes({ try PeerMessage(decoding: $0) }),
            drops(decoded, server.number, to)
        {
            noteLoss(between: server.number, and: to)
            return record(message, from: server, to: to, delay: nil)
        }
        if trace.isReadable { noteMessage(message, from: server) }
        var delays = network.delays(from: server.number, to: to, haste: message.haste, bytes: message.bytes.count)
        if let lateness, let decoded = try? message.bytes.withUnsafeBytes({ try PeerMessage(decoding: $0) }) {
            delays = delays.map { $0 + lateness(decoded) }
        }
        record(message, from: server, to: to, delay: delays.min())
        guard !delays.isEmpty else {
            noteLoss(between: server.number, and: to)
            return statistics.messagesLost += 1
        }
        guard connections.isEmpty else { return carry(message, from: server, to: to) }
        // A refusal promises that a command was not done. That relies on the transports, which deliver each message at most once.
        if PeerMessage.isForward(message.bytes) { delays.removeLast(delays.count - 1) }
        for delay in delays { plan(.deliver(to: message.to, from: server.id, bytes: message.bytes), after: delay) }
    }

    /// Sends a reply, and compares it with the replay of the log, even if it gets lost.
    private func answer(
        _ range: ReplicaEffects.ReplyRange, _ bytes: ByteWriter, _ applied: LogIndex, _ server: SimulatedServer,
        _ process: ServerProcess
    ) {
        guard let request = process.requests.removeValue(forKey: range.token) else {
            return checker.report(
                "one reply to a request", "\(name(server)) answers request \(range.token) twice, or unasked")
        }
        let reply: Reply
        do {
            reply = try bytes.bytes.withUnsafeBytes { raw in
                var reader = ByteReader(UnsafeRawBufferPointer(rebasing: raw[range.range]))
                return try Reply(from: &reader)
            }
        } catch {
            return checker.report("replies can be read", "\(name(server)): \(error)")
        }
        trace.mix(4, request.operation, UInt64(range.range.count))
        if trace.isReadable {
            trace.note(now, "\(name(server)) answers operation \(request.operation) at \(applied): \(reply.words)")
        }
        recorder?.say(
            .client, "Server \(name(server)) responds to client \(request.client + 1): \(reply.plainWords.prefix(120))."
        )
        if checker.violation == nil { check(reply, to: request, at: applied, by: server) }
        guard let delay = network.clientDelay(server: server.number) else { return }
        plan(
            .reply(client: request.client, operation: request.operation, attempt: request.attempt, reply), after: delay)
    }
}

extension Replica {
    mutating func receive(_ bytes: [UInt8], from sender: NodeID) throws(MalformedBytes) {
        // `withUnsafeBytes` of an array does not support typed errors.
        let result: Result<Void, MalformedBytes> = bytes.withUnsafeBytes { raw in
            do throws(MalformedBytes) {
                try receive(raw, from: sender)
                return .success(())
            } catch {
                return .failure(error)
            }
        }
        try result.get()
    }
}
