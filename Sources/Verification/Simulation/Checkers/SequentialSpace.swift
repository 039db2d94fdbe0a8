import ReferenceModel
import TupleSpace

/// A tuplespace as a sequential object, for the Wing & Gong checker. Its tuples are in the order in which they were written.
package struct SequentialSpace: SequentialObject {
    package enum Input {
        case write(Tuple)
        case take(Template)
        /// A reservation that lasts longer than any history.
        case reserve(Template)
        case reservation(ReservationID, TupleSpace.Operation.ReservationAction)
        case takeByID(TupleID)
        case replace(TupleID, Tuple)
        case takeAll(Template, Page)
        /// A transaction in the space with this name. It must use neither leases nor ids.
        case statement(Transaction, space: String)
        case query(Query)
    }

    /// A reply without positions. It contains only ids from answers to writes, because the others are unknown before the order is.
    package enum Output: Equatable {
        case done
        case written(TupleID?)
        case found(Tuple)
        case reserved(ReservationID, Tuple)
        case noMatch
        case tuples([Tuple], more: Bool)
        case count(UInt64)
        case statement(alternative: Int, [Output])
        /// A step of a transaction could not be done.
        case failed
    }

    private struct Element: Hashable {
        var tuple: Tuple
        /// Nil if no client knows the id.
        var id: TupleID?
        var isReserved = false
        /// Nil if the tuple is not reserved, or no client knows the reservation's number.
        var reservation: ReservationID?
    }

    private var elements: [Element] = []

    package init() {}

    package func performing(_ input: Input, answering output: Output?) -> SequentialSpace? {
        var next = self
        let answer = next.perform(input, answering: output)
        return output == nil || output == answer ? next : nil
    }

    private mutating func perform(_ input: Input, answering output: Output?) -> Output {
        switch input {
        case .write(let tuple):
            let id = if case .written(let id) = output { id } else { nil as TupleID? }
            elements.append(Element(tuple: tuple, id: id))
            return .written(id)
        case .take(let template): return take { template.matches($0.tuple) }
        case .takeByID(let id): return take { $0.id == id }
        case .reserve(let template):
            guard let index = find({ template.matches($0.tuple) }) else { return .noMatch }
            elements[index].isReserved = true
            guard case .reserved(let id, _) = output else { return .found(elements[index].tuple) }
            elements[index].reservation = id
            return .reserved(id, elements[index].tuple)
        case .reservation(let id, let action):
            guard let index = elements.firstIndex(where: { $0.reservation == id }) else { return .noMatch }
            switch action {
            case .complete: elements.remove(at: index)
            case .extend: break
            case .release:
                elements[index].isReserved = false
                elements[index].reservation = nil
            }
            return .done
        case .replace(let id, let tuple):
            guard let index = find({ $0.id == id }) else { return .noMatch }
            elements[index].tuple = tuple
            return .written(id)
        case .takeAll(let template, let page):
            var places = visible.filter { template.matches(elements[$0].tuple) }
            if page.order == .newest { places.reverse() }
            let taken = places.prefix(page.limit)
            let tuples = taken.map { elements[$0].tuple }
            for index in taken.sorted(by: >) { elements.remove(at: index) }
            return .tuples(tuples, more: places.count > page.limit)
        case .statement(let transaction, let space): return perform(transaction, in: space)
        case .query(.read(_, let template)):
            guard let index = find({ template.matches($0.tuple) }) else { return .noMatch }
            return .found(elements[index].tuple)
        case .query(.count(_, let template)), .query(.readAll(_, let template, _)):
            return .count(UInt64(visible.count { template.matches(elements[$0].tuple) }))
        case .query: return .noMatch
        }
    }

    private mutating func take(where isWanted: (Element) -> Bool) -> Output {
        guard let index = find(isWanted) else { return .noMatch }
        return .found(elements.remove(at: index).tuple)
    }

    private var visible: [Int] { elements.indices.filter { !elements[$0].isReserved } }

    private func find(_ isWanted: (Element) -> Bool) -> Int? {
        elements.firstIndex { !$0.isReserved && isWanted($0) }
    }

    private mutating func perform(_ transaction: Transaction, in space: String) -> Output {
        // Use indices instead of ids.
        let seen = visible.map { index in
            NaiveTransaction.Seen(id: TupleID(UInt64(index)), space: space, tuple: elements[index].tuple)
        }
        let nextID = TupleID(UInt64(elements.count))
        switch NaiveTransaction.verdict(on: transaction, seeing: seen, nextID: nextID) {
        case .missed: return .noMatch
        case .failed: return .failed
        case .done(let alternative, let effects):
            var taken: [Int] = []
            let outputs = effects.map { perform($0, &taken) }
            for index in taken.sorted(by: >) { elements.remove(at: index) }
            return .statement(alternative: alternative, outputs)
        }
    }

    private mutating func perform(_ effect: NaiveTransaction.Effect, _ taken: inout [Int]) -> Output {
        switch effect {
        case .nothing: return .done
        case .read(let seen): return .found(seen.tuple)
        // Transactions in small histories never hold a tuple.
        case .take(let seen), .hold(let seen):
            taken.append(Int(seen.id.rawValue))
            return .found(seen.tuple)
        case .write(_, _, let tuple, _, _):
            elements.append(Element(tuple: tuple))
            return .written(nil)
        case .replace(let seen, let tuple):
            elements[Int(seen.id.rawValue)].tuple = tuple
            return .written(nil)
        }
    }
}

extension SequentialSpace.Output {
    /// Returns nil for replies that such a space never gives.
    package init?(_ reply: Reply) {
        switch reply {
        case .done: self = .done
        case .written(let id, _): self = .written(id)
        case .found(let stored, _): self = .found(stored.tuple)
        case .reserved(let id, let stored, _): self = .reserved(id, stored.tuple)
        case .noMatch: self = .noMatch
        case .count(let count): self = .count(count)
        case .tuples(let tuples, let more): self = .tuples(tuples.map(\.tuple), more: more)
        case .statement(let alternative, let results):
            let outputs = results.map { result -> SequentialSpace.Output? in
                if case .written = result { return .written(nil) }
                return SequentialSpace.Output(result)
            }
            self = .statement(alternative: alternative, outputs.compactMap { $0 })
        case .failed(let failure) where failure.code == .statementFailed: self = .failed
        case .failed, .noneSoFar, .spaces, .policy, .tokens, .memory, .hidden, .counts, .job: return nil
        }
    }
}

extension HistoryRecorder {
    /// The operations of a small history, which uses only one space.
    func operations() -> [LinearizabilityChecker<SequentialSpace>.Operation] {
        entries.compactMap { entry in
            // A refusal means that the reservation belongs to another user, and nothing was done.
            guard let input = input(entry.kind), entry.reply?.isRefused != true else { return nil }
            let output = entry.reply.flatMap { SequentialSpace.Output($0) }
            return .init(input: input, began: entry.began, ended: entry.ended, output: output)
        }
    }

    private func input(_ kind: ClientOperation.Kind) -> SequentialSpace.Input? {
        switch kind {
        case .command(.write(_, let tuple)): .write(tuple)
        case .command(.take(_, let template, _, _)): .take(template)
        case .command(.takeByID(_, let id)): .takeByID(id)
        case .command(.reserve(_, let template, _, _)): .reserve(template)
        case .command(.reservation(let id, let action)): .reservation(id, action)
        case .command(.replace(_, let id, let tuple)): .replace(id, tuple)
        case .command(.takeAll(_, let template, let page)): .takeAll(template, page)
        case .command(.statement(let transaction)): .statement(transaction, space: SimulatedClient.spaces[0])
        case .query(let query, .linearizable, _): .query(query)
        default: nil
        }
    }
}
