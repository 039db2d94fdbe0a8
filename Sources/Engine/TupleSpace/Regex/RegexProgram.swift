/// A regular expression as a nondeterministic automaton (Thompson's construction). Instructions name their successors by index.
struct RegexProgram {
    enum Instruction {
        case match
        case character(set: Int32, next: Int32)
        case assertion(RegexSyntax.Assertion, next: Int32)
        case fork(Int32, Int32)
    }

    let syntax: RegexSyntax
    /// Whether texts are read from their end. An expression such as `\.pdf$` then needs only their last bytes.
    let isBackward: Bool
    /// Whether a match must begin where the reading begins.
    let isAnchored: Bool
    private(set) var instructions: [Instruction] = []
    private(set) var start: Int32 = 0

    init(_ syntax: RegexSyntax) {
        self.syntax = syntax
        let isAtStart = syntax.isAnchored(syntax.root, at: .start)
        isBackward = !isAtStart && syntax.isAnchored(syntax.root, at: .end)
        isAnchored = isAtStart || isBackward
        instructions.reserveCapacity(64)
        start = emit(syntax.root, then: add(.match))
    }

    /// The byte with which every match begins, if there is such a byte.
    var firstByte: UInt8? {
        guard case .character(let index, _) = instructions[Int(start)] else { return nil }
        let set = syntax.sets[Int(index)]
        guard set.ascii.nonzeroBitCount == 1, set.wide.isEmpty, !set.invertsWide else { return nil }
        return UInt8(set.ascii.trailingZeroBitCount)
    }

    private mutating func add(_ instruction: Instruction) -> Int32 {
        instructions.append(instruction)
        return Int32(instructions.count - 1)
    }

    /// - Returns: the node's first instruction.
    private mutating func emit(_ node: Int, then next: Int32) -> Int32 {
        switch syntax.nodes[node] {
        case .empty: return next
        case .character(let set): return add(.character(set: Int32(set), next: next))
        case .assertion(let assertion): return add(.assertion(assertion, next: next))
        case .sequence(let first, let last):
            return isBackward ? emit(last, then: emit(first, then: next)) : emit(first, then: emit(last, then: next))
        case .choice(let one, let other): return add(.fork(emit(one, then: next), emit(other, then: next)))
        case .repeated(let body, let least, let most):
            var (first, copies) = (next, least)
            if let most {
                for _ in least..<most { first = add(.fork(emit(body, then: first), next)) }
            } else {
                // The loop is also the last required copy. Otherwise each level of `((a+)+)+` would double the program.
                let loop = add(.fork(next, next))
                let entrance = emit(body, then: loop)
                instructions[Int(loop)] = .fork(entrance, next)
                (first, copies) = least == 0 ? (loop, 0) : (entrance, least - 1)
            }
            for _ in 0..<copies { first = emit(body, then: first) }
            return first
        }
    }
}
