import ByteCoding

/// Finds out whether an operation would do much work, or read much of the tuple file. The thread that owns the state must then leave it to another one: a thousand
/// reads of a cold disk can outlast the election timeout. Where an operation runs never changes its result.
extension StateMachine {
    /// The reads of the file that a query may make without another thread.
    public static let readsPerQuery = 8
    /// The work that an entry may do without another thread.
    private static let workPerEntry = 30_000_000

    /// Runs `body` on a copy of the state that can read the file only so often.
    /// - Returns: nil if that was not enough.
    func trial<Result>(reads: Int, _ body: (StateMachine) -> Result) -> (result: Result, reads: Int)? {
        var copy = self
        let meter = ReadMeter(reads: reads)
        copy.tuples.disk.meter = meter
        let result = body(copy)
        return meter.isSpent ? nil : (result, meter.reads)
    }

    /// Estimates how often a batch will read the file, by searching as its commands will.
    /// - Returns: nil if that is more often than `limit`, or if the batch may take long for another reason.
    package func fileReads(of batch: [UInt8], atMost limit: Int) -> Int? {
        batch.withUnsafeBytes { fileReads(of: $0, atMost: limit) }
    }

    private func fileReads(of batch: UnsafeRawBufferPointer, atMost limit: Int) -> Int? {
        var terms = termsOfWork
        guard !waiters.searching.mayTakeLong(withBudget: terms.isEnforced) else { return nil }
        guard tuples.disk.count > 0 || terms.hasShares || !terms.isEnforced, BatchFrame.isValid(batch) else { return 0 }
        var scan = ByteScan(batch, at: 1)
        terms.leaseTime = max(leaseTime, scan.word())
        scan.offset = BatchFrame.headBytes
        var copy: StateMachine?
        var workLeft = Self.workPerEntry
        while scan.remaining > 0 {
            let length = BatchFrame.commandLength(&scan)
            let command = CommandView(UnsafeRawBufferPointer(rebasing: batch[scan.offset..<scan.offset + length]))
            scan.offset += length
            guard !command.isMalformed, needsTrial(command, terms) else { continue }
            if copy == nil {
                copy = self
                copy?.tuples.disk.meter = ReadMeter(reads: limit)
                copy?.work.terms = terms
            }
            guard let work = copy?.work(of: command, atMost: workLeft), copy?.tuples.disk.meter?.isSpent == false else {
                return nil
            }
            workLeft -= work
        }
        return copy?.tuples.disk.meter?.reads ?? 0
    }

    /// False for the commands of queues, without decoding them.
    package func mayConcernDisk(_ operation: UnsafeRawBufferPointer) -> Bool {
        tuples.spaces.rule.isSpaceNamed(in: operation)
    }

    /// A trial doubles the searches. So in memory, it is spared for operators, servers and clusters without policies, whose budget bounds them.
    private func needsTrial(_ command: CommandView, _ terms: WorkBudget.Terms) -> Bool {
        switch command.code {
        case .acknowledge: return false
        case .write, .writeLeased:
            guard terms.hasShares, case .write(let write)? = OperationView(command.operation) else { return false }
            return limitsRecords(in: write.space)
        case .clear: return true
        case .extendedStatement where !terms.isEnforced, .keyed where !terms.isEnforced:
            return true
        // Members' programs have tokens. Under a mere name, a server or an operator has chosen the templates.
        case .statement where command.hasPlainName,
            .extendedStatement where command.hasPlainName, .keyed where command.hasPlainName:
            return tuples.disk.count > 0 && mayConcernDisk(command.operation)
        default:
            let isOperator = command.isMarked && command.credential.count == 1
            return terms.hasShares && !isOperator && WorkBudget.Payer(Caller(name: command.credential)).hasShare
                || tuples.disk.count > 0 && mayConcernDisk(command.operation)
        }
    }

    /// - Returns: nil if the command will do more work than `limit`.
    private func work(of command: CommandView, atMost limit: Int) -> Int? {
        guard let operation = OperationView(command.operation) else { return 0 }
        let result = identify(command.credential) { caller -> (work: Int, isCut: Bool) in
            var allowance = work.allowance(for: .init(caller))
            allowance.lower(to: limit)
            search(for: operation, by: caller, &allowance)
            return (
                allowance.used, allowance.limit == limit && allowance.shortage != nil && allowance.shortage != .misses
            )
        }
        return result?.isCut == true ? nil : result?.work ?? 0
    }

    private func search(for operation: OperationView, by caller: Caller, _ allowance: inout WorkAllowance) {
        func find(_ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ page: Page) {
            let permission = permission(.read, .take, in: space, for: caller)
            guard permission.failure == nil else { return }
            var found = 0
            _ = search(template, in: space, .init(page), permission, for: caller, &allowance) { _, _ in
                found += 1
                // A take-all also looks for the first tuple after its page.
                return found <= page.limit
            }
        }
        switch operation {
        case .take(let take): find(take.template, in: take.space, Page(limit: 0))
        case .reserve(let reserve): find(reserve.take.template, in: reserve.take.space, Page(limit: 0))
        case .takeAll(let takeAll):
            if let (page, template) = takeAll.parts { find(template, in: takeAll.space, page) }
        case .takeByID(_, let id): _ = tuples.shape(of: id)
        case .renew(let renewal): _ = tuples.shape(of: renewal.id)
        case .write(let write):
            _ = refusal(ofRecord: write.tuple, in: write.space, replacing: nil, for: caller, &allowance)
        case .replace(let new):
            _ = tuples.shape(of: new.id)
            _ = refusal(ofRecord: new.tuple, in: new.space, replacing: new.id, for: caller, &allowance)
        case .statement(let transaction, _):
            guard transaction.refusal == nil,
                case .noMatch = plan(transaction, for: caller, &allowance), transaction.timeout != .none
            else { return }
            // A later command of the same entry may wake it.
            var waiting = SearchingWaiters()
            waiting.insert(0, transaction, rule: tuples.spaces.rule)
            if waiting.mayTakeLong(withBudget: work.terms.isEnforced) { _ = allowance.spend(.max) }
        case .job(let request):
            // A take does the most work in a session without a job.
            _ = plan(request, for: caller, session: 0, &allowance)
            if let take = request.following { _ = plan(take, for: caller, session: 0, &allowance) }
        case .keyed(let keyed):
            if let inner = OperationView(keyed.operation), inner.isKeyable {
                search(for: inner, by: caller, &allowance)
            }
        case .rare(let bytes):
            if caller.isAdmin, case .clear(let user)? = Operation(encoded: bytes) { _ = tuplesToClear(of: user) }
        case .reservation, .cancel, .release, .openSession, .endSession, .expireSessions, .acknowledge: return
        }
    }
}
