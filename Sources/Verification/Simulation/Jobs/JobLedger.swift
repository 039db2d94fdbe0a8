import ReferenceModel
import TupleSpace

/// Checks the life of each job against the promises of docs/programming/queues.md.
///
/// The reference model calls `JobRules`, so it cannot notice a wrong rule. The ledger must therefore share no code with them. It sees only requests,
/// replies, and the tuples before and after each command.
struct JobLedger {
    enum Promise: String, Sendable {
        case oneState = "each job is in exactly one state"
        case oneResult = "a job has one result and one successor"
        case oneWorker = "a job has one worker"
        case attempts = "each failure and death of a job is counted once"
        case tickets = "a ticket counts until another take reaches its job"
        case refusals = "a refused verb changes nothing"
        case draining = "a full queue can be drained"
        case noIdling = "a free worker gets the most urgent job"
        case cancellations = "a cancelled job does not begin again"
        case keys = "a unique key exists exactly as long as its job"
        case chains = "a chain's id leads to its present step"
        case schedules = "each due run of a schedule happens once"
    }

    struct Breach: Error {
        let promise: Promise
        let details: String
    }

    private(set) var accounts: [QueueAccount]
    /// The commands that were done or that wait. Their repetitions must change nothing.
    private var booked: Set<NaiveModel.CommandName> = []
    /// The transactions by which workers of earlier releases take jobs.
    private var oldTakes: Set<NaiveModel.CommandName> = []
    /// The account of the second step, by the id of each chain that a verb has continued.
    private var chains: [TupleID: Int] = [:]
    /// The first one.
    private(set) var breach: Breach?
    /// Each verb with each of its outcomes so far, such as "finish lost".
    private(set) var outcomes: Set<String> = []

    init(queues: [String]) { accounts = queues.map { QueueAccount(name: $0) } }

    /// - Parameter machine: the state after the command.
    mutating func observe(_ step: AppliedCommand, _ machine: StateMachine) {
        guard breach == nil else { return }
        let sessions = Set(machine.sessions.map(\.id))
        for number in accounts.indices { accounts[number].open(machine, sessions: sessions) }
        do throws(Breach) {
            if let (name, operation) = step.command, !booked.contains(name) {
                let reply = step.replies.first { $0.name == name }?.reply
                if reply?.isFailure != true { booked.insert(name) }
                try book(operation, reply, name)
            }
            for (name, reply) in step.replies where !reply.isFailure {
                try book(reply, to: name, hasWaited: name != step.command?.name)
            }
            for number in accounts.indices { try accounts[number].close() }
            try checkChains(machine)
        } catch {
            let cause = step.command.map { "\($0.operation.words) in session \($0.name.session)" } ?? "the expiries"
            breach = Breach(promise: error.promise, details: "\(error.details), after \(cause)")
        }
    }

    private mutating func book(_ operation: Operation, _ reply: Reply?, _ name: NaiveModel.CommandName) throws(Breach) {
        switch operation {
        case .job(let request): try book(request, reply, in: name.session)
        case .statement(let transaction):
            if transaction.holds { oldTakes.insert(name) }
            let lacksMemory = if case .failed(let failure)? = reply { failure.code == .limitReached } else { false }
            if transaction.holds, lacksMemory { outcomes.insert("old take limit-reached") }
            for number in accounts.indices { accounts[number].noteOldTransaction(lacksMemory: lacksMemory) }
        case .release, .releaseLater:
            guard reply == .done else { return }
            for number in accounts.indices { accounts[number].noteOldRelease(in: name.session) }
        default: return
        }
    }

    private mutating func book(_ reply: Reply, to name: NaiveModel.CommandName, hasWaited: Bool) throws(Breach) {
        if hasWaited, case .job(let fields) = reply {
            try Promise.oneWorker.require(fields.status != .job, "a take that has waited begins a job")
        }
        guard oldTakes.remove(name) != nil, case .statement(_, let results) = reply,
            case .found(let held, _)? = results.first
        else { return }
        outcomes.insert("old take")
        for number in accounts.indices { try accounts[number].noteOldTake(of: held.id, in: name.session) }
    }

    private mutating func book(_ request: JobRequest, _ reply: Reply?, in session: SessionID) throws(Breach) {
        guard let number = accounts.firstIndex(where: { $0.name == request.queue }) else { return }
        if case .failed(let failure)? = reply {
            outcomes.insert("\(request.verb) \(failure.code.rawValue)")
            try Promise.refusals.require(accounts.allSatisfy { $0.before == $0.now }, "the reply is \(failure)")
            let isExcused = failure.code != .limitReached || accounts[number].needsMemory(request)
            return try Promise.draining.require(isExcused, "the reply is \(failure)")
        }
        // A take that waits has found nothing.
        let fields = if case .job(let fields)? = reply { fields } else { JobFields.reply(.nothing) }
        if request.verb == .take { return try bookTake(request.arguments, fields, number, session) }
        outcomes.insert("\(request.verb) \(fields.string("status") ?? "")")
        let step = request.arguments.id("id").flatMap { chains[$0] }
        if step != nil, fields.status == .done { outcomes.insert("\(request.verb) in a chain") }
        let successor = try accounts[step ?? number].book(request, fields, in: session)
        if let next = accounts.firstIndex(where: { .string($0.name) == successor }) {
            accounts[next].expectJobs(1)
            if accounts[next].level >= FeatureLevels.chainIDs, let id = accounts[next].now.jobs.last?.options.id("id") {
                chains[id] = next
            }
        }
        if let take = request.arguments.fields("next"), let next = fields.fields("next") {
            try bookTake(take, next, number, session)
        }
    }

    private mutating func bookTake(_ take: JobFields, _ reply: JobFields, _ number: Int, _ session: SessionID)
        throws(Breach)
    {
        let notice = reply.fields("notice")?.string("kind")
        outcomes.insert("take \(notice ?? (reply.flag("alone") ? "alone" : reply.string("status") ?? ""))")
        let others = accounts.flatMap { $0.runs(of: take.string("worker")) }
        try accounts[number].bookTake(take, reply, in: session, beside: others)
        guard reply.status == .job, !others.isEmpty else { return }
        if others.contains(where: \.isAlone) { outcomes.insert("take beside a suspect") }
        for number in accounts.indices { accounts[number].noteCompany(of: take.string("worker")) }
    }

    /// Asks the first queue about each second step that has just appeared or moved.
    private func checkChains(_ machine: StateMachine) throws(Breach) {
        for account in accounts.dropFirst() {
            for job in account.now.jobs where account.before.job(job.id) != job {
                guard let id = job.options.id("id"), chains[id] != nil else { continue }
                let question = JobRequest(.state, queue: accounts[0].name, ["id": .decimal(id)])
                let reply = machine.answer(.job(question), as: .operator)
                let state: JobFields = if case .job(let fields) = reply { fields } else { [:] }
                try Promise.chains.require(state.id("tuple") == job.id, "chain \(id) has the state \(reply)")
            }
        }
    }
}

extension JobLedger.Promise {
    func require(_ holds: Bool, _ details: @autoclosure () -> String) throws(JobLedger.Breach) {
        if !holds { throw JobLedger.Breach(promise: self, details: details()) }
    }
}
