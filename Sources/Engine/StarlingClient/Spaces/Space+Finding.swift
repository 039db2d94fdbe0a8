import TupleSpace

// Functions that read, take and count tuples. If a task is cancelled while it waits, it gets nil.

extension Space {
    /// Reads the oldest match, which stays in the space; nil if nothing matched before the timeout.
    public func read<each Pattern: FieldPattern>(
        _ template: repeat each Pattern, timeout: Timeout = .none, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (repeat (each Pattern).Matched)? {
        let typed = TypedTemplate(repeat each template)
        let stored = try await store.read(typed.template, from: name, timeout: timeout, consistency: consistency).tuple
        guard let stored else { return nil }
        return try typed.fields(of: stored, in: name)
    }

    /// Reads a page of matches. A page can be empty and still have a ``FoundPage/next``, if many tuples did not match.
    /// - Parameters:
    ///   - template: the template, field by field.
    ///   - limit: the maximum number of tuples, from 1 to `Limits.pageTuples`. A page also ends at `Limits.pageBytes`.
    ///   - order: whether the oldest or the newest tuples come first.
    ///   - id: the page begins after this tuple, in the given order.
    ///   - consistency: how new the answer must be.
    public func readAll<each Pattern: FieldPattern>(
        _ template: repeat each Pattern, limit: Int = Limits.pageTuples, order: Page.Order = .oldest,
        after id: TupleID? = nil, consistency: Consistency = .linearizable
    ) async throws(Failure) -> FoundPage<(repeat (each Pattern).Matched)> {
        let typed = TypedTemplate(repeat each template)
        let page = Page(limit, order, after: id)
        let found = try await store.readAll(typed.template, from: name, page: page, consistency: consistency)
        return typed.page(found.tuples, next: found.next, found.position, in: name)
    }

    /// Counts the tuples that match.
    public func count<each Pattern: FieldPattern>(
        _ template: repeat each Pattern, consistency: Consistency = .linearizable
    ) async throws(Failure) -> Int {
        let typed = TypedTemplate(repeat each template)
        return Int(clamping: try await store.count(typed.template, in: name, consistency: consistency).count)
    }

    /// Takes the oldest match for good; nil if nothing matched before the timeout.
    ///
    /// If the process crashes before this returns, the tuple stays in the space. If it crashes right after, the tuple is lost.
    /// If the work must be done, take the tuple with a closure, or hold it.
    public func take<each Pattern: FieldPattern>(
        _ template: repeat each Pattern, timeout: Timeout = .none
    ) async throws(Failure) -> (repeat (each Pattern).Matched)? {
        guard let held = try await hold(repeat each template, timeout: timeout) else { return nil }
        await held.acknowledge()
        return held.fields
    }

    /// Takes the oldest match and passes it to the closure. When the closure returns, the tuple is deleted. If the closure throws, or the process
    /// crashes, the tuple returns to its place. So the work is done at least once.
    /// - Returns: the result of the closure, or nil if nothing matched before the timeout.
    /// - Throws: `Failure`, or the error of the closure.
    @discardableResult
    public nonisolated(nonsending) func take<each Pattern: FieldPattern, Result>(
        _ template: repeat each Pattern, timeout: Timeout = .none,
        _ work: (repeat (each Pattern).Matched) async throws -> Result
    ) async throws -> Result? {
        guard let held = try await hold(repeat each template, timeout: timeout) else { return nil }
        do {
            let result = try await work(repeat each held.fields)
            await held.acknowledge()
            return result
        } catch {
            await held.release()
            throw error
        }
    }

    /// Takes the oldest match and holds it until it is acknowledged or released; nil if nothing matched before the timeout.
    public func hold<each Pattern: FieldPattern>(
        _ template: repeat each Pattern, timeout: Timeout = .none
    ) async throws(Failure) -> Held<(repeat (each Pattern).Matched)>? {
        let typed = TypedTemplate(repeat each template)
        guard let held = try await store.take(typed.template, from: name, timeout: timeout, key: nil) else {
            return nil
        }
        do throws(Failure) {
            return Held(held, fields: try typed.fields(of: held.stored, in: name))
        } catch {
            // Return the tuple for callers that expect another type.
            await held.release()
            throw error
        }
    }

    /// Takes a page of matches for good, atomically.
    /// - Parameters:
    ///   - template: the template, field by field.
    ///   - limit: the maximum number of tuples, from 1 to `Limits.pageTuples`. A page also ends at `Limits.takeAllBytes`.
    ///   - order: whether the oldest or the newest tuples come first.
    ///   - id: the page begins after this tuple, in the given order.
    ///   - key: an idempotency key. For an hour, the same call with the same key returns the same tuples, in case the answer was lost.
    public func takeAll<each Pattern: FieldPattern>(
        _ template: repeat each Pattern, limit: Int = Limits.pageTuples, order: Page.Order = .oldest,
        after id: TupleID? = nil, key: String? = nil
    ) async throws(Failure) -> FoundPage<(repeat (each Pattern).Matched)> {
        let typed = TypedTemplate(repeat each template)
        let page = Page(limit, order, after: id)
        let key = key.map {
            IdempotencyKey($0, for: .takeAll(space: name, template: typed.template, page: page))
        }
        let found = try await store.takeAll(typed.template, from: name, page: page, key: key)
        return typed.page(found.tuples, next: found.more ? found.tuples.last?.id : nil, found.position, in: name)
    }
}

extension Page {
    fileprivate init(_ limit: Int, _ order: Order, after id: TupleID?) {
        self.init(limit: limit, order: order)
        if let id { self = behind(id) }
    }
}

extension TypedTemplate {
    fileprivate func page(
        _ found: [StoredTuple], next: TupleID?, _ position: Position, in space: String
    ) -> FoundPage<Fields> {
        var tuples: [Found<Fields>] = []
        var others: [StoredTuple] = []
        tuples.reserveCapacity(found.count)
        for stored in found {
            do throws(Failure) {
                tuples.append(Found(id: stored.id, fields: try fields(of: stored, in: space)))
            } catch {
                others.append(stored)
            }
        }
        return FoundPage(tuples, others: others, next: next, position: position)
    }
}
