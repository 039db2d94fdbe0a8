import Raft

/// Changes of members and of leadership, which operators can request at any server.
extension Replica {
    /// Handles an operator's request. `effects.clusterOutcomes` reports its outcome once, within `settings.clusterTimeoutMilliseconds`.
    public mutating func clusterRequest(_ token: RequestToken, _ request: ClusterRequest) {
        if case .change(let changes) = request {
            if changes.isEmpty { return end(token, ChangeRefusal.noChanges.refusal(names).outcome) }
            if changes.count > ClusterRequest.maximumChanges {
                return end(token, ClusterRefusal.tooManyChanges(changes.count).outcome)
            }
        }
        guard requests.asked.count < ClusterRequestQueue.maximumAsked else {
            return end(token, ClusterRefusal.tooManyRequests(ClusterRequestQueue.maximumAsked, at: names(id)).outcome)
        }
        let question = ClusterQuestion(id: requests.nextID(), isRepeat: false, term: .zero, request: request)
        requests.asked.append(
            .init(
                token: token, question: question,
                deadline: now.advanced(byMilliseconds: settings.clusterTimeoutMilliseconds)))
        ask(requests.asked.count - 1)
    }

    var names: MemberNames { MemberNames(configuration: raft.configuration) }

    private mutating func end(_ token: RequestToken, _ outcome: ClusterOutcome) {
        effects.clusterOutcomes.append((token, outcome))
    }

    // MARK: - The server that was asked

    /// Sends a request to the leader, or serves it here. Without a leader it waits for one.
    private mutating func ask(_ i: Int) {
        guard let leader = raft.leader else { return }
        // If this server knows the leader, its own term is the leader's.
        if requests.asked[i].timesSent == 0 { requests.asked[i].question.term = raft.term }
        var question = requests.asked[i].question
        question.isRepeat = requests.asked[i].timesSent > 0
        requests.asked[i].sentAt = now
        requests.asked[i].timesSent += 1
        if let before = requests.asked[i].sentTo, before != leader { requests.asked[i].hasMoved = true }
        requests.asked[i].sentTo = leader
        if leader == id { serve(question, for: id) } else { effects.send(.clusterQuestion(question), to: leader) }
    }

    mutating func receiveAnswer(_ questionID: UInt64, _ outcome: ClusterOutcome) {
        // If the request is missing, it was answered or given up before.
        guard let i = requests.asked.firstIndex(where: { $0.question.id == questionID }) else { return }
        // Another leader was asked meanwhile, and may be doing what this one refused.
        if case .refused = outcome, requests.asked[i].hasMoved { return }
        end(requests.asked.remove(at: i).token, outcome)
    }

    /// Continues requests that had to wait, and ends those that have taken too long. Call this once in each pass.
    mutating func reviewCluster() {
        guard !requests.isIdle else { return }
        for served in requests.served { review(served) }
        for asked in requests.asked {
            guard let i = requests.asked.firstIndex(where: { $0.question.id == asked.question.id }) else { continue }
            if asked.deadline <= now {
                requests.asked.remove(at: i)
                end(asked.token, lateOutcome(asked))
            } else if asked.sentAt.map({ now.since($0) >= settings.resendMilliseconds * 1_000_000 }) ?? true {
                ask(i)
            }
        }
    }

    private func lateOutcome(_ asked: ClusterRequestQueue.Pending) -> ClusterOutcome {
        let timeout = settings.clusterTimeoutMilliseconds
        guard asked.timesSent > 0 else { return ClusterRefusal.noLeader(afterMilliseconds: timeout).outcome }
        return .unknown(
            "no leader confirmed it within \(timeout) ms; it may have been done, or be in progress. Check the list of members;"
                + " asking again is safe.")
    }

    // MARK: - The leader

    /// Carries out a request of a member, or of this server itself.
    mutating func serve(_ question: ClusterQuestion, for asker: NodeID) {
        if requests.isServing(asker, question.id) { return }
        if let outcome = requests.answer(to: asker, question.id) { return tell(asker, question.id, outcome) }
        guard raft.configuration[asker] != nil else {
            // If the request was sent before, it may have been done then. Perhaps that is why the asking server is no longer a member.
            guard !question.isRepeat else { return tell(asker, question.id, .unknown(departedSentence)) }
            return refuse(from: asker, ClusterRefusal.notMember(asker), question)
        }
        // A server that takes this one for the leader will learn of the new leader from consensus, and ask that one.
        guard raft.role == .leader else { return }
        guard requests.served.count < ClusterRequestQueue.maximumServed else {
            let refusal = ClusterRefusal.tooManyRequests(ClusterRequestQueue.maximumServed, at: names(id))
            return answer(asker, question.id, refusal.outcome)
        }
        let served = ClusterRequestQueue.Task(
            asker: asker, question: question,
            begunAt: now, deadline: now.advanced(byMilliseconds: settings.clusterTimeoutMilliseconds),
            state: .waiting(ClusterRefusal("not-ready", "")))
        requests.served.append(served)
        review(served)
    }

    private var departedSentence: String {
        "the server that asked is no longer a member; it may have been done. Check the list of members."
    }

    private mutating func refuse(from asker: NodeID, _ refusal: ClusterRefusal, _ question: ClusterQuestion) {
        noteRefused(asker, refusal.sentence)
        tell(asker, question.id, refusal.outcome)
    }

    private mutating func tell(_ asker: NodeID, _ questionID: UInt64, _ outcome: ClusterOutcome) {
        if asker == id { return receiveAnswer(questionID, outcome) }
        effects.send(.clusterAnswer(id: questionID, outcome), to: asker)
    }

    private mutating func answer(_ asker: NodeID, _ questionID: UInt64, _ outcome: ClusterOutcome) {
        requests.served.removeAll { $0.asker == asker && $0.question.id == questionID }
        requests.remember(outcome, to: asker, questionID)
        tell(asker, questionID, outcome)
    }

    private mutating func setState(_ served: ClusterRequestQueue.Task, _ state: ClusterRequestQueue.Task.State) {
        guard
            let i = requests.served.firstIndex(where: {
                $0.asker == served.asker && $0.question.id == served.question.id
            })
        else { return }
        requests.served[i].state = state
    }

    private mutating func drop(_ served: ClusterRequestQueue.Task) {
        requests.served.removeAll { $0.asker == served.asker && $0.question.id == served.question.id }
    }

    private mutating func review(_ served: ClusterRequestQueue.Task) {
        switch served.state {
        case .waiting(let refusal):
            guard raft.role == .leader else { return drop(served) }
            if served.deadline <= now { return answer(served.asker, served.question.id, refusal.outcome) }
            begin(served)
        case .change(let index, let term): reviewChange(served, index, term)
        case .transfer(let target, let term): reviewTransfer(served, to: target, begunIn: term)
        }
    }

    private mutating func begin(_ served: ClusterRequestQueue.Task) {
        do throws(ClusterRefusal) {
            switch served.question.request {
            case .change(let changes): try begin(changes, served)
            case .transfer(let target): try beginTransfer(to: target, served)
            }
        } catch {
            // If the request was sent before, it may be refused only because it was done then.
            let outcome =
                served.question.isRepeat
                ? ClusterOutcome.unknown("\(error.sentence); but it was asked before, and may have been done then")
                : error.outcome
            answer(served.asker, served.question.id, outcome)
        }
    }

    private mutating func begin(_ changes: [MemberChange], _ served: ClusterRequestQueue.Task) throws(ClusterRefusal) {
        var wanted = changes
        // Consensus refuses to remove a server that is not a member. Here the removal was probably made before.
        if served.question.isRepeat { wanted.removeAll { raft.configuration.alreadyHas($0) } }
        guard !wanted.isEmpty else { return awaitConfirmation(served) }
        do throws(ChangeRefusal) {
            let position = try raft.change(wanted, into: &raftEffects)
            setState(served, .change(position.index, position.term))
        } catch {
            switch error {
            case .nothingToDo: awaitConfirmation(served)
            case .notReady, .transferring: setState(served, .waiting(error.refusal(names)))
            case .noMajority where isFresh(served):
                // A new cluster or a new leader may not have heard all members yet.
                setState(served, .waiting(error.refusal(names)))
            case .inFlight where served.question.isRepeat || isFresh(served):
                // The change in progress may be this one, begun by an earlier attempt. Or the leader makes it by itself (a promotion, a feature level),
                // and it will be complete in a moment.
                setState(served, .waiting(error.refusal(names)))
            case .notLeader: drop(served)
            default: throw error.refusal(names)
            }
        }
        absorb()
    }

    /// Whether the request is less than a second old, and so may wait for short obstacles.
    private func isFresh(_ served: ClusterRequestQueue.Task) -> Bool {
        now < served.begunAt.advanced(byMilliseconds: 1_000)
    }

    /// Waits for a new entry. The members are already as requested, but this may not be committed yet, or a newer leader may have changed them.
    private mutating func awaitConfirmation(_ served: ClusterRequestQueue.Task) {
        setState(served, .change(raft.lastIndex.next, raft.term))
        gatherProbe()
    }

    private mutating func reviewChange(_ served: ClusterRequestQueue.Task, _ index: LogIndex, _ term: Term) {
        guard raft.commit >= index else {
            // The asking server will ask the next leader, so this server may forget the request.
            if raft.role != .leader, served.deadline <= now { drop(served) }
            return
        }
        // Another leader's entry has replaced this one, or it was compacted away before this check.
        guard raft.term(at: index) == term else { return drop(served) }
        let committed = raft.snapshotMetadata(at: raft.commit)
        guard !committed.configuration.isJoint else { return }
        answer(served.asker, served.question.id, .changed(committed.configurationIndex))
    }

    private mutating func beginTransfer(to target: NodeID?, _ served: ClusterRequestQueue.Task) throws(ClusterRefusal) {
        let term = raft.term
        if target == id, served.asker != id, raft.renewTerm(into: &raftEffects) {
            setState(served, .transfer(to: id, term))
            return absorb()
        }
        // This server is already leader, perhaps because an earlier attempt succeeded.
        if target == id || target == nil && served.question.isRepeat && raft.term > served.question.term {
            return answer(served.asker, served.question.id, .transferred(to: id, raft.term))
        }
        do throws(TransferRefusal) {
            let chosen = try raft.transfer(to: target ?? preferredSuccessor, into: &raftEffects)
            setState(served, .transfer(to: chosen, raft.term))
            counters.transfersBegun += 1
            effects.notices.append(.transferring(to: chosen))
        } catch {
            switch error {
            case .notLeader: drop(served)
            case .inFlight(let other) where target == nil || target == other:
                setState(served, .transfer(to: other, raft.term))
            default: throw error.refusal(names)
            }
        }
        absorb()
    }

    private mutating func reviewTransfer(_ served: ClusterRequestQueue.Task, to target: NodeID, begunIn term: Term) {
        if let leader = raft.leader, raft.term > term {
            guard case .transfer(let wanted) = served.question.request, wanted != nil, wanted != leader else {
                return answer(served.asker, served.question.id, .transferred(to: leader, raft.term))
            }
            let refusal = ClusterRefusal.otherLeader(names(leader), raft.term, insteadOf: names(wanted))
            answer(served.asker, served.question.id, refusal.outcome)
        } else if served.deadline <= now {
            // The asking server gives up by itself.
            drop(served)
        }
    }

    /// Handles a transfer that consensus has given up. This server remains leader.
    mutating func transferFailed(_ target: NodeID) {
        counters.transfersFailed += 1
        effects.notices.append(.transferFailed(to: target))
        for served in requests.served {
            guard case .transfer(target, _) = served.state else { continue }
            let refusal = ClusterRefusal.transferFailed(names(target), leader: names(id))
            answer(served.asker, served.question.id, refusal.outcome)
        }
    }
}

extension Configuration {
    /// Whether the change has been made already, and so would have no effect.
    fileprivate func alreadyHas(_ change: MemberChange) -> Bool {
        switch change {
        case .add(let member):
            guard var own = self[member.id] else { return false }
            // The member may have been promoted meanwhile.
            own.role = member.role
            own.promoteWhenCaughtUp = member.promoteWhenCaughtUp
            return own == member
        case .remove(let id): return self[id] == nil
        case .setRole(let id, let role): return self[id]?.role == role
        case .setPromoteWhenCaughtUp(let id, let promotes): return self[id]?.promoteWhenCaughtUp == promotes
        case .setAddresses(let id, let peer, let client, let http):
            return self[id].map { ($0.peerAddress, $0.clientAddress, $0.httpAddress) == (peer, client, http) } ?? false
        case .setNextKey(let id, let key): return self[id].map { $0.nextPublicKey == key } ?? false
        case .adoptNextKey(let id): return self[id].map { $0.nextPublicKey == nil } ?? false
        }
    }
}
