import ByteCoding

/// The states of a deterministic automaton that a search has met so far, and the transitions between them.
///
/// A state is a set of a program's instructions, and what it knows of the last character. It is named by the offset of its row in `rows`.
struct RegexStates {
    typealias State = Int32

    /// These values in `rows` are no states.
    static var unknown: State { -1 }
    static var matched: State { -2 }
    static var failed: State { -3 }
    /// The state before the first character.
    static var initial: State { 0 }
    /// A larger table is emptied.
    private static var mostBytes: Int { 2 << 20 }

    /// The place between two characters, for assertions.
    private struct Place {
        var isStart = false, isEnd = false, isBoundary = false

        func fulfils(_ assertion: RegexSyntax.Assertion) -> Bool {
            switch assertion {
            case .start: isStart
            case .end: isEnd
            case .boundary: isBoundary
            case .noBoundary: !isBoundary
            }
        }
    }

    let program: RegexProgram
    /// A search can skip to this byte whenever no match has begun. So it then returns to the `initial` state.
    let firstByte: UInt8?
    /// Each state's successor for each column.
    private(set) var rows: [State] = []
    private let columns: Int
    /// The words of a set: a bit for each instruction, and then `afterWord`.
    private let words: Int
    /// Sets of instructions: those that a transition has visited, those that it reaches, and then those of each state.
    private var sets: [UInt64] = []
    /// The number of each state, by the hash of its set.
    private var numbers = KeyTable(reserving: 16)
    private var stack: [Int32] = []

    /// The bit that says whether the last character was part of a word.
    private var afterWord: Int { program.instructions.count }

    init(_ program: RegexProgram, columns: Int) {
        (self.program, self.columns, firstByte) = (program, columns, program.firstByte)
        words = program.instructions.count / 64 + 1
        rows.reserveCapacity(8 * columns)
        sets.reserveCapacity(16 * words)
        stack.reserveCapacity(16)
        reset()
    }

    private mutating func reset() {
        rows.replaceSubrange(rows.indices, with: repeatElement(Self.unknown, count: columns))
        sets.replaceSubrange(sets.indices, with: repeatElement(0, count: 3 * words))
        numbers.removeAll()
    }

    /// Finds an unknown successor, and enters it in `rows`. All other states may be forgotten.
    /// - Parameter scalar: the next character; nil at the end of the text.
    @inline(never)
    mutating func successor(of state: State, by scalar: UInt32?, column: Int, price: inout Int) -> State {
        price += WorkPrices.regexTransition + words * WorkPrices.regexWord
        var next = Self.matched
        if !advance(from: state, by: scalar, &price) {
            let isEmpty = !(0..<words).contains { sets[words + $0] != 0 }
            if scalar == nil || isEmpty && program.isAnchored {
                next = Self.failed
            } else if isEmpty, firstByte != nil {
                next = Self.initial
            } else {
                if isWord(scalar) { insert(afterWord, into: 1) }
                if rows.count * 4 + sets.count * 8 > Self.mostBytes {
                    let reached = Array(sets[words..<2 * words])
                    reset()
                    sets.replaceSubrange(words..<2 * words, with: reached)
                    return reachedState(&price)
                }
                next = reachedState(&price)
            }
        }
        rows[Int(state) + column] = next
        return next
    }

    private func isWord(_ scalar: UInt32?) -> Bool {
        guard program.syntax.looksAtWords, let scalar else { return false }
        return RegexSyntax.ScalarSet.word & RegexSyntax.ScalarSet.bits(scalar...scalar) != 0
    }

    @inline(__always)
    private func contains(_ bit: Int, in set: Int) -> Bool { sets[set &* words &+ bit >> 6] &>> UInt64(bit) & 1 == 1 }

    @inline(__always)
    private mutating func insert(_ bit: Int, into set: Int) { sets[set &* words &+ bit >> 6] |= 1 &<< UInt64(bit) }

    /// Collects the instructions that a state reaches with a character.
    /// - Returns: whether the expression has matched.
    private mutating func advance(from state: State, by scalar: UInt32?, _ price: inout Int) -> Bool {
        let (set, isFirst) = (2 + Int(state) / columns, state == Self.initial)
        for word in 0..<words {
            sets[words + word] = 0
            var bits = sets[set * words + word]
            while bits != 0 {
                let bit = word * 64 + bits.trailingZeroBitCount
                if bit != afterWord { stack.append(Int32(bit)) }
                bits &= bits &- 1
            }
        }
        if isFirst || !program.isAnchored { stack.append(program.start) }
        var place = Place(isBoundary: contains(afterWord, in: set) != isWord(scalar))
        (place.isStart, place.isEnd) = program.isBackward ? (scalar == nil, isFirst) : (isFirst, scalar == nil)
        if follow(at: place, by: scalar, &price) { return true }
        // RE2 also finds `\B` between the bytes of one character.
        guard program.syntax.looksAtWords, scalar ?? 0 >= 0x80 else { return false }
        stack.append(program.start)
        return follow(at: Place(), by: nil, &price)
    }

    /// Follows the instructions on the stack until each needs a character.
    private mutating func follow(at place: Place, by scalar: UInt32?, _ price: inout Int) -> Bool {
        for word in 0..<words { sets[word] = 0 }
        var isMatch = false
        while let index = stack.popLast().map(Int.init) {
            price &+= WorkPrices.regexInstruction
            guard !contains(index, in: 0) else { continue }
            insert(index, into: 0)
            switch program.instructions[index] {
            case .match: isMatch = true
            case .assertion(let assertion, let next): if place.fulfils(assertion) { stack.append(next) }
            case .fork(let one, let other):
                stack.append(one)
                stack.append(other)
            case .character(let set, let next):
                guard let scalar else { continue }
                if scalar >= 0x80 { price &+= 2 * program.syntax.sets[Int(set)].wide.count }
                if program.syntax.set(Int(set), contains: scalar) { insert(Int(next), into: 1) }
            }
        }
        return isMatch
    }

    /// The state of the reached instructions. It is added if it is new.
    private mutating func reachedState(_ price: inout Int) -> State {
        var hash = StableHash()
        for word in 0..<words { hash.mix(sets[words + word]) }
        let known = Int(numbers[hash.value])
        if known > 0, (0..<words).allSatisfy({ sets[words + $0] == sets[(2 + known) * words + $0] }) {
            return State(known * columns)
        }
        price += WorkPrices.regexTransition + columns
        numbers.set(hash.value, UInt64(rows.count / columns))
        for word in 0..<words { sets.append(sets[words + word]) }
        rows.append(contentsOf: repeatElement(Self.unknown, count: columns))
        return State(rows.count - columns)
    }
}
