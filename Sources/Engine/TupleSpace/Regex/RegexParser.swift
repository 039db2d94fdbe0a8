/// A recursive descent parser for `RegexDialect`.
struct RegexParser {
    struct Problem: Error {
        var text: String
    }

    /// A node, and its size in characters with all repetitions expanded.
    private typealias Part = (node: Int, size: Int)
    private typealias ScalarSet = RegexSyntax.ScalarSet

    /// A character, or an escape that stands for several.
    private enum Member {
        case one(Unicode.Scalar)
        case several(ascii: UInt128, hasWide: Bool)
    }

    private let pattern: UnsafeRawBufferPointer
    private var at = 0
    private var syntax = RegexSyntax()

    private init(_ pattern: UnsafeRawBufferPointer) {
        self.pattern = pattern
        syntax.nodes.reserveCapacity(2 * pattern.count + 1)
        syntax.sets.reserveCapacity(pattern.count)
    }

    /// - Parameter pattern: valid UTF-8.
    static func parse(_ pattern: UnsafeRawBufferPointer) throws(Problem) -> RegexSyntax {
        guard pattern.count <= Limits.regexBytes else {
            throw Problem(text: "it has \(pattern.count) bytes; the limit is \(Limits.regexBytes)")
        }
        var parser = RegexParser(pattern)
        let (root, size) = try parser.alternatives(depth: 0)
        guard parser.next == nil else { throw parser.problem("a ) that closes nothing") }
        guard size <= Limits.regexSize else {
            throw Problem(
                text: "its repetitions make it \(size) times as big as one character; the limit is \(Limits.regexSize)")
        }
        parser.syntax.root = root
        return parser.syntax
    }

    /// The next byte. All signs of the syntax are ASCII.
    @inline(__always)
    private var next: Unicode.Scalar? { at < pattern.count ? Unicode.Scalar(pattern[at]) : nil }
    /// The next character, which must exist.
    private var nextInFull: Unicode.Scalar { Unicode.Scalar(pattern.scalar(at: at).value) ?? "\u{FFFD}" }
    private var isAtRepetition: Bool { next == "*" || next == "+" || next == "?" || next == "{" }

    @inline(__always)
    private mutating func accept(_ scalar: Unicode.Scalar) -> Bool {
        guard next == scalar else { return false }
        at += 1
        return true
    }

    private func problem(_ what: String) -> Problem {
        Problem(text: "at character \(pattern.prefix(at).count { !UTF8.isContinuation($0) } + 1): \(what)")
    }

    private mutating func add(_ node: RegexSyntax.Node) -> Int {
        syntax.nodes.append(node)
        return syntax.nodes.count - 1
    }

    private mutating func alternatives(depth: Int) throws(Problem) -> Part {
        guard depth <= Limits.regexDepth else { throw problem("groups are nested deeper than \(Limits.regexDepth)") }
        var all = try sequence(depth)
        while accept("|") {
            let other = try sequence(depth)
            all = (add(.choice(all.node, other.node)), all.size + 1 + other.size)
        }
        return all
    }

    private mutating func sequence(_ depth: Int) throws(Problem) -> Part {
        var (node, size) = (Int?.none, 0)
        while let scalar = next, scalar != "|", scalar != ")" {
            let part = try piece(scalar, depth)
            (node, size) = (
                node.map { add(.sequence($0, part.node)) } ?? part.node, min(size + part.size, Int(Int32.max))
            )
        }
        return (node ?? add(.empty), size)
    }

    /// An assertion, or an atom with its repetition.
    private mutating func piece(_ scalar: Unicode.Scalar, _ depth: Int) throws(Problem) -> Part {
        guard let assertion = assertion() else { return try repeated(atom(scalar, depth)) }
        if isAtRepetition, let next { throw problem("what stands before \(next) cannot be repeated") }
        return (add(.assertion(assertion)), 1)
    }

    private mutating func assertion() -> RegexSyntax.Assertion? {
        if accept("^") { return .start }
        if accept("$") { return .end }
        guard accept("\\") else { return nil }
        let assertion: RegexSyntax.Assertion? = accept("b") ? .boundary : accept("B") ? .noBoundary : nil
        if assertion == nil { at -= 1 } else { syntax.looksAtWords = true }
        return assertion
    }

    private mutating func atom(_ scalar: Unicode.Scalar, _ depth: Int) throws(Problem) -> Part {
        switch scalar {
        case "*", "+", "?", "{":
            throw problem("\(scalar) has nothing before it to repeat; write \\\(scalar) for the character")
        case "}", "]": throw problem("write \\\(scalar) for the character")
        case "(":
            at += 1
            if accept("?"), !accept(":") { throw problem("of the groups that begin with (? only (?:…) is known") }
            let group = try alternatives(depth: depth + 1)
            guard accept(")") else { throw problem("a ) is missing") }
            return (group.node, group.size + 1)
        case "[":
            at += 1
            return (character(of: try characterClass()), 1)
        case ".":
            at += 1
            return (character(.several(ascii: ~ScalarSet.bits(0x0A...0x0A), hasWide: true)), 1)
        default: return (character(try member()), 1)
        }
    }

    // MARK: - Repetitions

    private mutating func repeated(_ atom: Part) throws(Problem) -> Part {
        guard isAtRepetition else { return atom }
        let (start, sign) = (at, next)
        at += 1
        var (least, most) = (sign == "+" ? 1 : 0, sign == "?" ? 1 : nil)
        var hasLeadingZero = false
        if sign == "{" { (least, most) = try bounds(&hasLeadingZero) }
        let end = at
        // A reluctant repetition matches the same strings.
        let isReluctant = accept("?")
        if isAtRepetition { throw problem("two repetitions follow each other; use a group") }
        let size = min(atom.size * (sign == "{" ? max(1, most ?? least + 1) : 1) + 1, Int(Int32.max))
        guard hasLeadingZero else { return (add(.repeated(atom.node, least: least, most: most)), size) }
        // RE2 reads `{02}` as plain text.
        var node = atom.node
        for place in start..<end {
            var literal = character(.one(Unicode.Scalar(pattern[place])))
            if isReluctant, place == end - 1 { literal = add(.repeated(literal, least: 0, most: 1)) }
            node = add(.sequence(node, literal))
        }
        return (node, size)
    }

    /// Parses `n}`, `n,}` or `n,m}`.
    private mutating func bounds(_ hasLeadingZero: inout Bool) throws(Problem) -> (least: Int, most: Int?) {
        let least = try number(&hasLeadingZero)
        var most: Int? = least
        if accept(",") { most = next == "}" ? nil : try number(&hasLeadingZero) }
        guard accept("}") else { throw problem("a repetition is {n}, {n,} or {n,m}") }
        if let most, most < least { throw problem("{\(least),\(most)} ends before it begins") }
        return (least, most)
    }

    private mutating func number(_ hasLeadingZero: inout Bool) throws(Problem) -> Int {
        var value: Int?
        while let scalar = next, ("0"..."9").contains(scalar) {
            if value == 0 { hasLeadingZero = true }
            value = (value ?? 0) * 10 + Int(scalar.value - 48)
            guard (value ?? 0) <= Limits.regexRepetitions else {
                throw problem("a repetition is at most \(Limits.regexRepetitions) times")
            }
            at += 1
        }
        guard let value else { throw problem("a repetition is {n}, {n,} or {n,m}; write \\{ for the character") }
        return value
    }

    // MARK: - Characters

    private var emptySet: ScalarSet { ScalarSet(wide: syntax.wideRanges.count..<syntax.wideRanges.count) }

    private mutating func character(_ member: Member) -> Int {
        var set = emptySet
        insert(member, into: &set)
        return character(of: set)
    }

    private mutating func character(of set: ScalarSet) -> Int {
        syntax.sets.append(set)
        return add(.character(set: syntax.sets.count - 1))
    }

    private mutating func insert(_ member: Member, into set: inout ScalarSet) {
        switch member {
        case .one(let scalar): insert(scalar.value...scalar.value, into: &set)
        case .several(let ascii, let hasWide):
            set.ascii |= ascii
            if hasWide { insert(0x80...0x10_FFFF, into: &set) }
        }
    }

    private mutating func insert(_ range: ClosedRange<UInt32>, into set: inout ScalarSet) {
        set.ascii |= ScalarSet.bits(range)
        guard range.upperBound >= 0x80 else { return }
        syntax.wideRanges.append(max(0x80, range.lowerBound)...range.upperBound)
        set.wide = set.wide.lowerBound..<syntax.wideRanges.count
    }

    private mutating func characterClass() throws(Problem) -> ScalarSet {
        let isNegated = accept("^")
        var (set, isEmpty) = (emptySet, true)
        while let scalar = next, scalar != "]" {
            let first = try classMember(isFirst: isEmpty)
            isEmpty = false
            guard next == "-", at + 1 < pattern.count, pattern[at + 1] != UInt8(ascii: "]") else {
                insert(first, into: &set)
                continue
            }
            at += 1
            guard case .one(let low) = first, case .one(let high) = try classMember(isFirst: false) else {
                throw problem("the ends of a range are single characters")
            }
            guard low.value <= high.value else { throw problem("the range \(low)-\(high) ends before it begins") }
            insert(low.value...high.value, into: &set)
        }
        guard !isEmpty else { throw problem("a class of characters has at least one; write \\] for the character") }
        guard accept("]") else { throw problem("a ] is missing") }
        return isNegated ? ScalarSet(ascii: ~set.ascii, wide: set.wide, invertsWide: true) : set
    }

    private mutating func classMember(isFirst: Bool) throws(Problem) -> Member {
        guard let scalar = next else { throw problem("a ] is missing") }
        let isLast = at + 1 < pattern.count && pattern[at + 1] == UInt8(ascii: "]")
        if scalar == "[" || scalar == "]" || scalar == "-" && !isFirst && !isLast {
            throw problem("write \\\(scalar) for the character")
        }
        return try member()
    }

    private mutating func member() throws(Problem) -> Member {
        let scalar = nextInFull
        at += pattern.scalar(at: at).bytes
        guard scalar == "\\" else { return .one(scalar) }
        guard let escaped = next else { throw problem("a \\ at the end") }
        let member: Member
        switch escaped {
        case "d": member = .several(ascii: ScalarSet.digits, hasWide: false)
        case "D": member = .several(ascii: ~ScalarSet.digits, hasWide: true)
        case "w": member = .several(ascii: ScalarSet.word, hasWide: false)
        case "W": member = .several(ascii: ~ScalarSet.word, hasWide: true)
        case "s": member = .several(ascii: ScalarSet.blank, hasWide: false)
        case "S": member = .several(ascii: ~ScalarSet.blank, hasWide: true)
        case "t": member = .one("\t")
        case "n": member = .one("\n")
        case "r": member = .one("\r")
        case "!"..."/", ":"..."@", "["..."`", "{"..."~": member = .one(escaped)
        default: throw problem("\\\(nextInFull) is not known here")
        }
        at += 1
        return member
    }
}

extension UnsafeRawBufferPointer {
    /// The scalar that begins at an offset of UTF-8. Invalid bytes give some value, but never one beyond the buffer.
    @inline(__always)
    func scalar(at offset: Int) -> (value: UInt32, bytes: Int) {
        let first = self[offset]
        guard first >= 0xC0 else { return (UInt32(first), 1) }
        let bytes = Swift.min(first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4, count - offset)
        var value = UInt32(first) & (0x7F &>> UInt32(bytes))
        for place in 1..<bytes { value = value << 6 | UInt32(self[offset + place] & 0x3F) }
        return (value, bytes)
    }
}
