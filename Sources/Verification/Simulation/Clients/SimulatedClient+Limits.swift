import ClientProtocol
import ReferenceModel
import TupleSpace

/// The operations of runs with `Faults.limits`. The first space has a few long texts, which make searches costly. The second has short tuples.
extension SimulatedClient {
    private static let texts = (count: UInt64(4), bytes: 3_000)

    func submitNearLimits(in cluster: SimulatedCluster) {
        let model = cluster.checker.reference.model
        // Callers have shares as soon as any space has a policy.
        if isOperator, !model.hadPolicies(from: model.index, through: model.index) {
            let policy = Policy(write: Rule([[.user("nobody")]]))
            submit(.command(.setPolicy(space: Self.grants, policy)), in: cluster, as: .operator)
            return
        }
        let isCostly = cluster.faults.contains(.costlyCommands) && number != 2 && random.chance(percent: 40)
        let operation = missingText(cluster) ?? (isCostly ? costlyOperation(cluster) : cheapOperation(cluster))
        submit(keyed(operation, cluster), in: cluster)
    }

    /// Gives up a command that has been refused several times, because a share of work returns only long after a run.
    /// It never gives up a command that holds or releases a tuple, which would then stay held.
    /// - Returns: whether it did.
    func losesPatience(_ index: Int, after failure: Failure, in cluster: SimulatedCluster) -> Bool {
        guard cluster.faults.reachesLimits, programUser == nil, failure.code.isPassing, operations[index].attempts >= 3,
            case .command = operations[index].kind, operations[index].purpose == .reply
        else { return false }
        let operation = operations.remove(at: index)
        cluster.history.gaveUp(operation.id)
        for used in operation.usedSequences { _ = commands.giveUp(used, isTake: false, mayBeDone: true) }
        return true
    }

    private func missingText(_ cluster: SimulatedCluster) -> TupleSpace.Operation? {
        let query = Query.count(space: Self.spaces[0], template: Template([.any, .any]))
        guard case .count(let count) = cluster.checker.reference.machine.answer(query, as: .operator),
            count < Self.texts.count, operations.isEmpty, random.chance(percent: count == 0 ? 80 : 30)
        else { return nil }
        let text = String(repeating: "t", count: Self.texts.bytes)
        return .write(space: Self.spaces[0], tuple: Tuple([.string(text), unique(cluster)]))
    }

    private func cheapOperation(_ cluster: SimulatedCluster) -> TupleSpace.Operation {
        let (space, template) = (Self.spaces[1], Template([.literal(.string(topic())), .any]))
        switch random.below(100) {
        case 0: return .take(space: Self.spaces[0], template: Template([.any, .any]), timeout: .none, holds: false)
        case 1..<15: return .take(space: space, template: template, timeout: shortTimeout(), holds: false)
        // A later command acknowledges this take, and may be refused.
        case 15..<30: return .take(space: space, template: template, timeout: shortTimeout(), holds: !usesKeys)
        case 30..<45:
            let guarded = Transaction.Guard.take(space: space, .init(template.fields.map { .plain($0) }))
            return .statement(Transaction([.init(guarded, [writingStep(cluster)])], timeout: shortTimeout()))
        default: return .write(space: space, tuple: Tuple([.string(topic()), unique(cluster)]))
        }
    }

    /// One search through the texts takes a tenth of a command's budget.
    private func costlyOperation(_ cluster: SimulatedCluster) -> TupleSpace.Operation {
        let fields = [LimitAudit.costlyField, .any]
        if random.chance(percent: 15) {
            return .take(space: Self.spaces[0], template: Template(fields), timeout: shortTimeout(), holds: false)
        }
        let search = Transaction.Step.absent(space: Self.spaces[0], .init(fields.map { .plain($0) }))
        let steps = Array(repeating: search, count: random.pick([1, 3, 6, 9, 14]) ?? 1) + [writingStep(cluster)]
        if random.chance(percent: 40) { return .statement(Transaction([.init(.always, steps)], timeout: .none)) }
        // Several transactions wait for the same future tuple, so that one write wakes them all.
        let first = (cluster.nextUnique / 16 + 1) * 16
        let future = TemplateField.range(lower: .int(first), upper: .int(first + 1_000), open: false)
        let guarded = Transaction.Guard.read(space: Self.spaces[1], .init([.plain(.any), .plain(future)]))
        return .statement(Transaction([.init(guarded, steps)], timeout: .milliseconds(random.within(100...600))))
    }

    private func writingStep(_ cluster: SimulatedCluster) -> Transaction.Step {
        .write(space: Self.spaces[1], .init([.value(.string(topic())), .value(unique(cluster))]), lease: .forever)
    }

    private func shortTimeout() -> Timeout {
        random.chance(percent: 50) ? .none : .milliseconds(random.within(10...400))
    }

    private func unique(_ cluster: SimulatedCluster) -> Value {
        cluster.nextUnique += 1
        return .int(cluster.nextUnique)
    }
}
