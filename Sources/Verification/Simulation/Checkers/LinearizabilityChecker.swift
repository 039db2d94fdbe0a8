/// The rules of a sequential object.
package protocol SequentialObject: Hashable {
    associatedtype Input
    associatedtype Output

    /// The object after `input` if it could answer `output`, or else nil. Any answer is possible if `output` is nil.
    func performing(_ input: Input, answering output: Output?) -> Self?
}

/// The algorithm of Wing and Gong, "Testing and verifying concurrent objects" (1993), with Lowe's memory of tried states (2017). It looks for an
/// order of the operations that respects real time, and in which a sequential object could have given the same answers.
///
/// It takes exponential time in the worst case, so use it for histories of a few dozen operations.
package struct LinearizabilityChecker<Object: SequentialObject> {
    package struct Operation {
        package var input: Object.Input
        package var began: UInt64
        /// Nil if there was no answer. The operation may have happened at any time after its beginning, or not at all.
        package var ended: UInt64?
        package var output: Object.Output?

        package init(input: Object.Input, began: UInt64, ended: UInt64?, output: Object.Output?) {
            self.input = input
            self.began = began
            self.ended = ended
            self.output = output
        }
    }

    package enum Verdict { case linearizable, notLinearizable, undecided }

    private struct Tried: Hashable {
        var done: [UInt64]
        var object: Object
    }

    /// - Parameter budget: the maximum number of states to look at.
    package static func check(_ operations: [Operation], from initial: Object, budget: Int = 200_000) -> Verdict {
        var search = Search(operations: operations, budget: budget)
        if search.extend(initial) { return .linearizable }
        return search.budget > 0 ? .notLinearizable : .undecided
    }

    private struct Search {
        let operations: [Operation]
        var budget: Int
        var done: [UInt64]
        var tried: Set<Tried> = []

        init(operations: [Operation], budget: Int) {
            self.operations = operations.sorted { $0.began < $1.began }
            self.budget = budget
            done = Array(repeating: 0, count: operations.count / 64 + 1)
        }

        func isDone(_ i: Int) -> Bool { done[i / 64] & (1 << UInt64(i % 64)) != 0 }

        mutating func extend(_ object: Object) -> Bool {
            budget -= 1
            guard budget > 0, tried.insert(Tried(done: done, object: object)).inserted else { return false }
            // Any operation that began before the first end of a remaining one may have happened next.
            var firstEnd = UInt64.max
            var isComplete = true
            for i in operations.indices where !isDone(i) {
                guard let end = operations[i].ended else { continue }
                isComplete = false
                firstEnd = min(firstEnd, end)
            }
            if isComplete { return true }
            for i in operations.indices where !isDone(i) && operations[i].began <= firstEnd {
                let operation = operations[i]
                let output = operation.ended == nil ? nil : operation.output
                guard let next = object.performing(operation.input, answering: output) else { continue }
                done[i / 64] |= 1 << UInt64(i % 64)
                if extend(next) { return true }
                done[i / 64] &= ~(1 << UInt64(i % 64))
            }
            return false
        }
    }
}
