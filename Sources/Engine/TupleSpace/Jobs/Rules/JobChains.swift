/// Lets the id of a chain's first job lead to its present step.
///
/// Each step is a job with an id of its own, because functions use that id as the key of their effects. Each queue that the chain has reached has a
/// link. Jobs never depend on links: workers of earlier releases write none, and a caller may lack the rights for another queue.
struct JobChains: JobRule {
    /// The job that an id stands for.
    struct Step {
        /// The id that the caller has named.
        let id: TupleID
        let queue: StoredQueue
        let tuple: TupleID
        let isLinked: Bool
    }

    /// `["chain", chain's id, step's id, previous queue, next queue]` in a queue's control space.
    private struct Link {
        let queue: StoredQueue
        var record: TupleID?
        let chain: TupleID
        var step: TupleID
        var previous: String?
        var next: String?
    }

    static let anyLink: [TemplateField] = [.word("chain"), .type(.int), .type(.int), .any, .any]

    let queue: StoredQueue

    var hasLinks: Bool { draft.featureLevel >= FeatureLevels.chainIDs }

    // MARK: - Following

    /// Follows a chain as far as the caller may read it. Any other id stands for its job in this queue.
    func step(of id: TupleID) throws(Failure) -> Step {
        let own = Step(id: id, queue: queue, tuple: try queue.tuple(ofJob: id), isLinked: false)
        guard hasLinks, var link = try link(of: id, in: queue) else { return own }
        // A forged job in an earlier queue can claim the id of one of this queue's jobs.
        if link.step != id, try exists(own) { return own }
        while let next = try neighbour(of: link, \.next, back: \.previous) { link = next }
        return Step(id: id, queue: link.queue, tuple: try link.queue.tuple(ofJob: link.step), isLinked: true)
    }

    /// The id that `add` has returned for the job of a tuple.
    func addedID(of tuple: TupleID) throws(Failure) -> TupleID {
        let step = try queue.jobID(of: tuple)
        guard hasLinks,
            let record = try draft.first(
                [.word("chain"), .type(.int), .number(of: step), .any, .any], in: queue.control)
        else { return step }
        return try draft.fields(of: record)[1].asID ?? step
    }

    /// Whether the chain's present step is in its queue, or can be retried.
    func goesOn(_ chain: TupleID) throws(Failure) -> Bool { try exists(step(of: chain)) }

    private func exists(_ step: Step) throws(Failure) -> Bool {
        if draft.exists(step.tuple, in: step.queue.jobs) { return true }
        return try ifAllowed { () throws(Failure) in try step.queue.failedTuple(of: step.tuple) } != nil
    }

    private func link(of chain: TupleID, in queue: StoredQueue) throws(Failure) -> Link? {
        let template: [TemplateField] = [.word("chain"), .number(of: chain), .type(.int), .any, .any]
        let record = try ifAllowed { () throws(Failure) -> TupleID? in
            try SpaceName.validate(queue.control)
            return try draft.find(template, in: queue.control, Page(limit: 1, order: .newest), toTake: false).first
        }
        guard let record else { return nil }
        let fields = try draft.fields(of: record)
        return Link(
            queue: queue, record: record, chain: chain, step: fields[2].asID ?? chain, previous: fields[3].asString,
            next: fields[4].asString)
    }

    /// Both links must name each other. So a forged one leads to no job of another queue, and any circle passes this queue.
    private func neighbour(of link: Link, _ forth: (Link) -> String?, back: (Link) -> String?) throws(Failure) -> Link?
    {
        guard let name = forth(link), !name.hasSameUTF8(as: queue.name),
            let other = try self.link(of: link.chain, in: StoredQueue(name, draft)),
            back(other)?.hasSameUTF8(as: link.queue.name) == true
        else { return nil }
        return other
    }

    // MARK: - Writing links

    /// - Parameter keep: the lease of the job's result.
    func link(_ job: StoredJob, to successor: TupleID, in name: String, keep: UInt64) throws(Failure) {
        guard hasLinks, let chain = job.resultID.asID else { return }
        var own = try ownLink(of: job, chain)
        own.next = name
        let next = Link(queue: StoredQueue(name, draft), chain: chain, step: successor, previous: queue.name)
        for link in [own, next] { try write(link, lease: max(keep, JobLimits.week)) }
    }

    /// Lets the links that lead to a later step last as long as its error or its result. Does nothing for other jobs.
    func keepLinks(to job: StoredJob, for lease: UInt64) throws(Failure) {
        guard hasLinks, let chain = job.options.id("id"), chain != job.id else { return }
        var links = [try ownLink(of: job, chain)]
        while links.count <= JobLimits.renewedLinks, let last = links.last,
            let previous = try neighbour(of: last, \.previous, back: \.next)
        {
            links.append(previous)
        }
        for link in links { try write(link, lease: lease) }
    }

    private func ownLink(of job: StoredJob, _ chain: TupleID) throws(Failure) -> Link {
        let old = try link(of: chain, in: queue)
        return Link(queue: queue, record: old?.record, chain: chain, step: job.id, previous: old?.previous)
    }

    private func write(_ link: Link, lease: UInt64) throws(Failure) {
        // A forged name could make the tuple too large, and the job's end would be refused.
        let names: [Value] = [link.previous, link.next].map { name in
            if let name, SpaceName.isValid(name + StoredQueue.jobsSuffix) { .string(name) } else { .null }
        }
        let fields: [Value] = [.string("chain"), .number(of: link.chain), .number(of: link.step)] + names
        try ifAllowed { () throws(Failure) -> Void? in
            try draft.write(fields, to: link.queue.control, lease: lease)
            return try draft.remove(link.record, from: link.queue.control)
        }
    }
}
