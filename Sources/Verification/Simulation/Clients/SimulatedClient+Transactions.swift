import TupleSpace

/// Random transactions on tuples with two fields.
extension SimulatedClient {
    func transaction(_ cluster: SimulatedCluster) -> Transaction {
        while true {
            let count = random.pick([1, 1, 2, 2, 3]) ?? 1
            let alternatives = (0..<count).map { _ in alternative(cluster) }
            // The checker for small histories cannot handle transactions that wait.
            let timeout = cluster.options.isSmallHistory ? .none : timeout(cluster)
            let transaction = Transaction(alternatives, timeout: timeout)
            // A random step may use a result that does not exist at that point. Then try again.
            if transaction.problem() == nil { return transaction }
        }
    }

    private func alternative(_ cluster: SimulatedCluster) -> Transaction.Alternative {
        let guarded: Transaction.Guard =
            switch random.below(10) {
            case 0: .always
            case 1..<5: .take(space: anySpace(cluster), expression(cluster))
            case 5:
                cluster.options.isSmallHistory
                    ? .take(space: anySpace(cluster), expression(cluster))
                    : .hold(space: anySpace(cluster), expression(cluster))
            default: .read(space: anySpace(cluster), expression(cluster))
            }
        let count = random.pick([0, 1, 1, 2, 2, 3]) ?? 1
        return Transaction.Alternative(guarded, (1..<1 + count).map { step($0, cluster) })
    }

    private func step(_ number: Int, _ cluster: SimulatedCluster) -> Transaction.Step {
        let space = anySpace(cluster)
        switch random.below(20) {
        case 0..<7: return .write(space: space, made(number, cluster), lease: stepLease(cluster))
        case 7:
            if cluster.options.isSmallHistory { return .write(space: space, made(number, cluster), lease: .forever) }
            return .writeHidden(
                space: space, made(number, cluster), lease: stepLease(cluster),
                until: .after(milliseconds: random.within(0...2_000)))
        case 8..<10: return .take(space: space, expression(of: number, binds: true, cluster))
        case 10..<12: return .takeIfAny(space: space, expression(of: number, binds: false, cluster))
        case 12..<14: return .read(space: space, expression(of: number, binds: true, cluster))
        case 14..<18: return .absent(space: space, expression(of: number, binds: false, cluster))
        default: return .replace(step: random.below(number), made(number, cluster))
        }
    }

    private func anySpace(_ cluster: SimulatedCluster) -> String {
        cluster.options.isSmallHistory || random.chance(percent: 65) ? Self.spaces[0] : Self.spaces[1]
    }

    private func stepLease(_ cluster: SimulatedCluster) -> Timeout {
        if cluster.options.isSmallHistory || random.chance(percent: 70) { return .forever }
        return random.chance(percent: 8) ? .none : .milliseconds(random.within(1...1_000))
    }

    /// The template of a guard.
    private func expression(_ cluster: SimulatedCluster) -> Transaction.TemplateExpression {
        Transaction.TemplateExpression(binding(0, plain(cluster)))
    }

    /// The template of a step. It often uses a value that an earlier step has found.
    private func expression(of step: Int, binds: Bool, _ cluster: SimulatedCluster) -> Transaction.TemplateExpression {
        var fields = plain(cluster)
        if binds { fields = binding(2 * step, fields) }
        if random.chance(percent: 30) { fields[0] = .known(.formal(2 * random.below(step))) }
        if random.chance(percent: 10) { fields[1] = .known(anyNumber(step, cluster)) }
        return Transaction.TemplateExpression(fields)
    }

    private func plain(_ cluster: SimulatedCluster) -> [Transaction.TemplateField] {
        var fields = template(cluster).fields.map { Transaction.TemplateField.plain($0) }
        if random.chance(percent: 10) { fields[0] = .plain(regex()) }
        if random.chance(percent: 30) { fields[0] = .plain(.literal(.string(rareTopic()))) }
        return fields
    }

    private func binding(_ first: Int, _ fields: [Transaction.TemplateField]) -> [Transaction.TemplateField] {
        var fields = fields
        if random.chance(percent: 50) { fields[0] = .bind(first, random.chance(percent: 30) ? .string : nil) }
        if random.chance(percent: 50) { fields[1] = .bind(first + 1, random.chance(percent: 30) ? .int : nil) }
        return fields
    }

    /// The tuple that a step writes, with found values, new values, or both.
    private func made(_ step: Int, _ cluster: SimulatedCluster) -> Transaction.TupleExpression {
        let topic: Transaction.Field =
            random.chance(percent: 50) ? .formal(2 * random.below(step)) : .value(.string(anyTopic()))
        if random.chance(percent: 30) { return Transaction.TupleExpression([topic, anyNumber(step, cluster)]) }
        cluster.nextUnique += 1
        return Transaction.TupleExpression([topic, .value(.int(cluster.nextUnique))])
    }

    /// The second field of a found tuple, or an id.
    private func anyNumber(_ steps: Int, _ cluster: SimulatedCluster) -> Transaction.Field {
        let step = random.below(steps)
        return cluster.options.isSmallHistory || random.chance(percent: 60) ? .formal(2 * step + 1) : .id(ofStep: step)
    }
}
