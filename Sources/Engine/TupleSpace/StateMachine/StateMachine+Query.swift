import ByteCoding

extension StateMachine {
    /// Answers a query from the present state, with only what the caller may read. Never changes the state.
    public func answer(_ query: Query, as credential: Credential = .anonymous) -> Reply {
        var writer = ByteWriter()
        query.encode(into: &writer)
        var answer = ByteWriter()
        _ = writer.bytes.withUnsafeBytes { self.answer(encoded: $0, as: credential, into: &answer) }
        return answer.bytes.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            // This cannot fail: the reply was just encoded here, and its tuples were validated when they were written.
            return (try? Reply(from: &reader)) ?? .failed(Failure(.malformed, "malformed reply"))
        }
    }

    /// Like `answer`, on the bytes of an encoded query, appending an encoded reply: the hot path of reads.
    /// - Parameter limit: how many tuples or names the query may examine here. Longer queries are answered from a `picture`, on another thread.
    /// - Parameter reads: how often it may read the tuple file, if it has a `limit`.
    /// - Returns: false, with nothing appended, if the query needs more than that.
    @discardableResult
    public func answer(
        encoded query: UnsafeRawBufferPointer, as credential: Credential = .anonymous, lookingAt limit: Int = .max,
        reading reads: Int = readsPerQuery, into reply: inout ByteWriter
    ) -> Bool {
        var budget = ReadBudget(.max)
        return answer(encoded: query, as: credential, lookingAt: limit, reading: reads, within: &budget, into: &reply)
    }

    /// The same, but it also returns false if the query needs more work than the budget has.
    package func answer(
        encoded query: UnsafeRawBufferPointer, as credential: Credential, lookingAt limit: Int,
        reading reads: Int = readsPerQuery, within budget: inout ReadBudget, into reply: inout ByteWriter
    ) -> Bool {
        guard budget.spend(query.count * ReadBudget.decodedByte) else { return false }
        guard let query = QueryView(query) else {
            Reply.failed(.malformedQuery(query)).encode(into: &reply)
            return true
        }
        guard limit < .max, tuples.mayHaveFile, tuples.spaces.rule.concerns(query.space) else {
            return answer(query, as: credential, limit, &budget, into: &reply)
        }
        let start = reply.count
        let made = trial(reads: reads) { $0.answer(query, as: credential, limit, &budget, into: &reply) }
        if made == nil { reply.bytes.removeSubrange(start...) }
        return made?.result ?? false
    }

    private func answer(
        _ query: QueryView, as credential: Credential, _ limit: Int, _ budget: inout ReadBudget,
        into reply: inout ByteWriter
    )
        -> Bool
    {
        if credential == .anonymous {
            return answer(query, for: Caller(name: Self.nobody), limit, &budget, into: &reply)
        }
        let isAnswered = credential.withBytes { identify($0) { answer(query, for: $0, limit, &budget, into: &reply) } }
        if isAnswered == nil { Reply.failed(.unknownToken).encode(into: &reply) }
        return isAnswered ?? true
    }

    private func answer(
        _ query: QueryView, for caller: Caller, _ limit: Int, _ budget: inout ReadBudget, into reply: inout ByteWriter
    ) -> Bool {
        switch query.kind {
        case .spaces(let after, let page):
            guard tuples.spaces.count <= limit, budget.spend(tuples.spaces.count * Verdicts.setupPrice) else {
                return false
            }
            spaces(after: after, limit: page, for: caller).encode(into: &reply)
        case .policy(let name): policy(of: name, for: caller).encode(into: &reply)
        case .tokens(let after, let page):
            guard rights.tokens.count <= limit, budget.spend(rights.tokens.count * WorkPrices.search) else {
                return false
            }
            tokens(after: after, limit: page, for: caller).encode(into: &reply)
        case .memory(let users): memory(of: users, for: caller).encode(into: &reply)
        case .disk(let users): disk(of: users, for: caller).encode(into: &reply)
        case .held(let space, let id):
            guard tuples.heldCount == 0 || tuples.records.count <= limit else { return false }
            countHeld(in: space, before: id, for: caller).encode(into: &reply)
        case .hidden(let space, let selection, let page):
            guard hiddenExamined(in: space, for: caller) <= limit,
                let page = hidden(in: space, selection, limit: page, for: caller, within: &budget)
            else { return false }
            page.encode(into: &reply)
        case .job(let request):
            guard let answer = answer(request, for: caller, lookingAt: limit, within: &budget) else { return false }
            answer.encode(into: &reply)
        case .counts(let space): counts(of: space, for: caller).encode(into: &reply)
        case .locate(let space, let id):
            guard !tuples.isHeld(id.rawValue) || sessionsExamined <= limit,
                let place = locate(id, in: space, for: caller, within: &budget)
            else { return false }
            place.encode(into: &reply)
        case .read, .readAll, .count:
            guard SpaceName.isValid(query.space) else {
                Reply.failed(.invalidSpace).encode(into: &reply)
                return true
            }
            let permission = permission(.read, in: query.space, for: caller)
            if let failure = permission.failure {
                Reply.failed(failure).encode(into: &reply)
                return true
            }
            return search(query, permission, for: caller, limit, &budget, into: &reply)
        }
        return true
    }

    private func search(
        _ query: QueryView, _ permission: Permission, for caller: Caller, _ limit: Int, _ budget: inout ReadBudget,
        into reply: inout ByteWriter
    ) -> Bool {
        switch query.kind {
        case .readAll(let page): readAll(query, page, permission, for: caller, limit, &budget, into: &reply)
        case .count: count(query, permission, for: caller, limit, &budget, into: &reply)
        default: read(query, permission, for: caller, limit, &budget, into: &reply)
        }
    }

    private enum SearchEnd: Equatable {
        case complete
        /// Too many tuples did not match, up to this one.
        case gaveUp(UInt64)
        /// The search must begin again with higher limits.
        case tooLong
    }

    /// Calls `visit` with the matches that the caller may read, until it returns false.
    @inline(__always)
    private func forEachMatch(
        _ query: QueryView, _ bounds: TupleTable.Bounds, _ permission: Permission, for caller: Caller,
        _ limit: Int, _ budget: inout ReadBudget, _ visit: (UInt64, UnsafeRawBufferPointer) -> Bool
    ) -> SearchEnd {
        var allowance = WorkAllowance(work: budget.left, misses: min(limit, tuples.examinedCandidates))
        var verdicts = permission.isEverything ? nil : Verdicts(permission, for: caller)
        var isAllowed: Bool? = true
        let last = tuples.search(query.template, in: query.space, bounds, within: &allowance, rightsPrice: 0) { tuple in
            if !permission.isEverything { isAllowed = verdicts?.allows(tuple, in: self, within: &budget) }
            // An undecided tuple goes on to the next closure, because only that one can end the search.
            return isAllowed != false
        } _: { id, tuple in
            isAllowed == true && visit(id, tuple)
        }
        budget.charge(allowance.used)
        guard isAllowed != nil else { return .tooLong }
        guard let last else { return .complete }
        return allowance.shortage == .misses && limit >= tuples.examinedCandidates ? .gaveUp(last) : .tooLong
    }

    private func count(
        _ query: QueryView, _ permission: Permission, for caller: Caller, _ limit: Int, _ budget: inout ReadBudget,
        into reply: inout ByteWriter
    ) -> Bool {
        if permission.isEverything, let count = tuples.countOfAll(query.template, in: query.space) {
            Reply.count(count).encode(into: &reply)
            return true
        }
        var count = 0
        let end = forEachMatch(query, .init(), permission, for: caller, limit, &budget) { _, _ in
            count += 1
            return count <= limit
        }
        if count > limit || end == .tooLong { return false }
        (end == .complete ? Reply.count(UInt64(count)) : .failed(.templateTooBroad)).encode(into: &reply)
        return true
    }

    private func read(
        _ query: QueryView, _ permission: Permission, for caller: Caller, _ limit: Int, _ budget: inout ReadBudget,
        into reply: inout ByteWriter
    ) -> Bool {
        let start = reply.count
        let end = forEachMatch(query, .init(), permission, for: caller, limit, &budget) { id, tuple in
            reply.write(ReplyCode.found)
            reply.write(id)
            lastPosition.encode(into: &reply)
            reply.write(raw: tuple)
            return false
        }
        if reply.count > start { return true }
        if end == .tooLong { return false }
        (end == .complete ? Reply.noMatch : .failed(.templateTooBroad)).encode(into: &reply)
        return true
    }

    /// The page ends at its limit of tuples or bytes, or after too many tuples that do not match. If it is empty for the latter reason, the reply
    /// says where the search stopped, so that the reader can continue there.
    private func readAll(
        _ query: QueryView, _ page: Page, _ permission: Permission, for caller: Caller, _ limit: Int,
        _ budget: inout ReadBudget,
        into reply: inout ByteWriter
    ) -> Bool {
        guard (1...Limits.pageTuples).contains(page.limit) else {
            Reply.failed(.pageLimit(page.limit)).encode(into: &reply)
            return true
        }
        let start = reply.count
        reply.write(ReplyCode.tuples)
        reply.write(false)
        reply.write(UInt32(0))
        var count: UInt32 = 0
        var more = false
        let end = forEachMatch(query, .init(page), permission, for: caller, limit, &budget) { id, tuple in
            let fits = count < page.limit && (count == 0 || reply.count - start + tuple.count + 8 <= Limits.pageBytes)
            guard fits else {
                more = true
                return false
            }
            reply.write(id)
            reply.write(raw: tuple)
            count += 1
            return true
        }
        if end == .tooLong {
            reply.bytes.removeSubrange(start...)
            return false
        }
        if case .gaveUp(let last) = end, count == 0 {
            reply.bytes.removeSubrange(start...)
            Reply.noneSoFar(TupleID(last)).encode(into: &reply)
            return true
        }
        if more || end != .complete { reply.bytes[start + 1] = 1 }
        reply.patch(count, at: start + 2)
        return true
    }

    /// The part of the state that queries need, unaffected by later entries. Another thread answers long queries from it.
    ///
    /// Like `capture`, it shares its memory with the state machine. While a picture exists, the state machine copies the memory that it changes.
    public func picture() -> StateMachine {
        var picture = StateMachine(mutations: mutations)
        picture.appliedIndex = appliedIndex
        picture.leaseTime = leaseTime
        picture.ring = EventRing(firstResumable: ring.firstResumable, last: ring.last)
        picture.tuples = tuples
        picture.rights = rights
        picture.keys = keys
        picture.lastWills = lastWills
        picture.memoryLimit = memoryLimit
        picture.diskLimit = diskLimit
        return picture
    }

    /// A `picture` that also knows who holds the hidden tuples. It makes the next command copy the table of sessions.
    package func pictureWithHolders() -> StateMachine {
        var picture = picture()
        picture.wallStamp = wallStamp
        picture.table = table
        picture.jobs = jobs
        picture.featureLevel = featureLevel
        picture.corrections = corrections
        picture.reservations = reservations
        return picture
    }

    /// Whether only a `pictureWithHolders` can answer an encoded query.
    package static func asksForHolders(_ query: [UInt8]) -> Bool {
        [QueryCode.hidden, QueryCode.nextToAppear, QueryCode.heldBySessions, QueryCode.locate, QueryCode.job].contains(
            query.first)
    }
}

/// A view of an encoded query.
struct QueryView {
    enum Kind {
        case read
        case readAll(Page)
        case count
        case spaces(after: String?, limit: Int)
        case policy(String)
        case tokens(after: TokenDigest?, limit: Int)
        case memory(of: [String])
        case disk(of: [String])
        case held(String, before: TupleID)
        case hidden(String, HiddenSelection, limit: Int)
        case counts(String)
        indirect case job(JobRequest)
        case locate(String, TupleID)
    }

    var kind: Kind
    /// The space and the template of a query for tuples.
    var space = UnsafeRawBufferPointer(start: nil, count: 0)
    var template = UnsafeRawBufferPointer(start: nil, count: 0)

    /// Returns nil if the query is malformed.
    init?(_ bytes: UnsafeRawBufferPointer) {
        var scan = ByteScan(bytes)
        let code = scan.byte()
        if code >= QueryCode.spaces {
            guard let kind = Self.rare(bytes) else { return nil }
            self.kind = kind
            return
        }
        space = scan.text()
        switch code {
        case QueryCode.read: kind = .read
        case QueryCode.count: kind = .count
        case QueryCode.readAll:
            var reader = ByteReader(bytes, from: scan.offset)
            guard let page = try? Page(from: &reader) else { return nil }
            kind = .readAll(page)
            scan.offset = reader.offset
        default: return nil
        }
        template = scan.rest
        EncodedTemplate.check(&scan)
        guard scan.endedWell else { return nil }
    }

    private static func rare(_ bytes: UnsafeRawBufferPointer) -> Kind? {
        var reader = ByteReader(bytes)
        guard let query = try? Query(from: &reader), reader.isAtEnd else { return nil }
        switch query {
        case .spaces(let after, let limit): return .spaces(after: after, limit: limit)
        case .policy(let space): return .policy(space)
        case .tokens(let after, let limit): return .tokens(after: after, limit: limit)
        case .memory(let users): return .memory(of: users)
        case .disk(let users): return .disk(of: users)
        case .held(let space, let id): return .held(space, before: id)
        case .hidden(let space, let after, let limit):
            return .hidden(space, .all(after: after?.rawValue ?? 0), limit: limit)
        case .nextToAppear(let space, let limit): return .hidden(space, .nextToAppear, limit: limit)
        case .heldBySessions(let space, let limit): return .hidden(space, .heldBySessions, limit: limit)
        case .job(let request): return .job(request)
        case .counts(let space): return .counts(space)
        case .locate(let space, let id): return .locate(space, id)
        case .read, .readAll, .count: return nil
        }
    }
}

extension Failure {
    /// Why these bytes are not a valid query.
    static func malformedQuery(_ query: UnsafeRawBufferPointer) -> Failure {
        var reader = ByteReader(query)
        do {
            _ = try Query(from: &reader)
            try reader.requireEnd("query")
        } catch {
            return Failure(.malformed, error.description)
        }
        return Failure(.malformed, "malformed query")
    }
}
