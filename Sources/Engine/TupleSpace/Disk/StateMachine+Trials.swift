import ByteCoding

/// Finds out whether an operation would read much of the tuple file. The thread that owns the state must then leave it to another one: a thousand
/// reads of a cold disk can outlast the election timeout. Where an operation runs never changes its result.
extension StateMachine {
    /// The reads of the file that a query may make without another thread.
    public static let readsPerQuery = 8

    /// Runs `body` on a copy of the state that can read the file only so often.
    /// - Returns: nil if that was not enough.
    func trial<Result>(reads: Int, _ body: (StateMachine) -> Result) -> (result: Result, reads: Int)? {
        var copy = self
        let meter = ReadMeter(reads: reads)
        copy.tuples.disk.meter = meter
        let result = body(copy)
        return meter.isSpent ? nil : (result, meter.reads)
    }

    /// Estimates how often a batch will read the file, by searching as its commands will. It leaves out waiting transactions that the batch wakes.
    /// - Returns: nil if that is more often than `limit`.
    package func fileReads(of batch: UnsafeRawBufferPointer, atMost limit: Int) -> Int? {
        guard tuples.disk.count > 0, BatchFrame.isValid(batch) else { return 0 }
        var scan = ByteScan(batch, at: BatchFrame.headBytes)
        var reads = 0
        while scan.remaining > 0 {
            let length = BatchFrame.commandLength(&scan)
            let command = CommandView(UnsafeRawBufferPointer(rebasing: batch[scan.offset..<scan.offset + length]))
            scan.offset += length
            guard !command.isMalformed, mayReadFile(command.operation) else { continue }
            guard let made = trial(reads: limit - reads, { $0.search(for: command) })?.reads else { return nil }
            reads += made
        }
        return reads
    }

    /// False for the commands of queues, without decoding them.
    package func mayConcernDisk(_ operation: UnsafeRawBufferPointer) -> Bool {
        tuples.spaces.rule.isSpaceNamed(in: operation)
    }

    private func mayReadFile(_ operation: UnsafeRawBufferPointer) -> Bool {
        switch operation.first {
        case OperationCode.write, OperationCode.writeLeased: false
        case OperationCode.clear: true
        default: mayConcernDisk(operation)
        }
    }

    private func search(for command: CommandView) {
        guard let operation = OperationView(command.operation) else { return }
        _ = identify(command.credential) { search(for: operation, by: $0) }
    }

    private func search(for operation: OperationView, by caller: Caller) {
        switch operation {
        case .take(let take): search(take.template, in: take.space, Page(limit: 1), by: caller)
        case .reserve(let reserve): search(reserve.take.template, in: reserve.take.space, Page(limit: 1), by: caller)
        case .takeAll(let takeAll):
            if let (page, template) = takeAll.parts { search(template, in: takeAll.space, page, by: caller) }
        case .takeByID(_, let id): _ = tuples.shape(of: id)
        case .renew(let renewal): _ = tuples.shape(of: renewal.id)
        case .replace(let replacement): _ = tuples.shape(of: replacement.id)
        case .statement(let bytes, _):
            guard let transaction = Transaction(encoded: bytes, extended: true), transaction.refusal == nil else {
                return
            }
            for number in transaction.alternatives.indices {
                guard case .noMatch = plan(transaction, alternative: number, for: caller) else { return }
            }
        case .keyed(let keyed):
            if let inner = OperationView(keyed.operation), inner.isKeyable { search(for: inner, by: caller) }
        case .rare(let bytes):
            if caller.isAdmin, case .clear(let user)? = Operation(encoded: bytes) { _ = tuplesToClear(of: user) }
        case .write, .reservation, .cancel, .release, .openSession, .endSession, .expireSessions, .acknowledge: return
        }
    }

    private func search(
        _ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ page: Page, by caller: Caller
    ) {
        let permission = permission(.read, .take, in: space, for: caller)
        guard permission.failure == nil else { return }
        var found = 0
        _ = tuples.search(template, in: space, .init(page), where: { allows(permission, $0, for: caller) }) { _, _ in
            found += 1
            return found < page.limit
        }
    }
}
