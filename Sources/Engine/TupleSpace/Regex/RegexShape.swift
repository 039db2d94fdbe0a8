/// The properties of a regular expression on which its worst case depends. All counts are with the repetitions expanded.
struct RegexShape {
    /// Its characters.
    var size = 0
    /// The parts that can each double the number of its states: alternatives, optional parts, and classes that hide a difference on which another
    /// part depends. `a[ab]{20}` must remember which of the last 20 characters were `a`, while `[ab]{20}` only counts.
    var choices = 0
    /// The bytes of its classes that reach beyond ASCII. These compile to many instructions.
    var classBytes = 0
    /// Whether its states may not fit into RE2's table.
    var isSlow = false

    fileprivate mutating func add(_ part: RegexShape, times: Int = 1) {
        size += part.size * times
        choices += part.choices * times
        classBytes += part.classBytes * times
    }
}

extension RegexShape {
    /// - Parameter pattern: an expression that `RegexDialect` accepts.
    init(of pattern: UnsafeRawBufferPointer) {
        var survey = Survey(pattern: pattern)
        // The first pass collects the sets of characters.
        _ = survey.alternatives()
        survey.at = 0
        self = survey.alternatives()
        // An anchored expression of a fixed length has one state for each character.
        if pattern.first == UInt8(ascii: "^"), !pattern.contains(where: "*+?|,".utf8.contains) {
            choices = 0
        } else {
            // Each state has an entry for each byte that the expression tells apart, and lists its places in the expression.
            isSlow = choices > 10 || pattern.count << choices > 16_384 || (size * size) << choices > 1 << 19
        }
    }
}

/// Walks through a valid expression. A set of characters has a bit for each one of ASCII.
private struct Survey {
    let pattern: UnsafeRawBufferPointer
    var at = 0
    var literals: UInt128 = 0
    var classes: [UInt128] = []

    private var next: Unicode.Scalar? { at < pattern.count ? Unicode.Scalar(pattern[at]) : nil }

    private mutating func accept(_ scalar: Unicode.Scalar) -> Bool {
        guard next == scalar else { return false }
        at += 1
        return true
    }

    mutating func alternatives() -> RegexShape {
        var (shape, hasSeveral) = (RegexShape(), false)
        while next != nil, next != ")" {
            if accept("|") {
                hasSeveral = true
                shape.size += 1
            } else {
                addRepeated(atom(), to: &shape)
            }
        }
        if hasSeveral { shape.choices += 1 }
        return shape
    }

    private mutating func addRepeated(_ atom: RegexShape, to shape: inout RegexShape) {
        var (times, varies) = (1, true)
        if accept("{") {
            times = number()
            varies = accept(",")
            if varies { times = next == "}" ? times + 1 : number() }
            at += 1
        } else if !(accept("*") || accept("+") || accept("?")) {
            return shape.add(atom)
        }
        _ = accept("?")
        shape.add(atom, times: max(1, times))
        shape.size += 1
        if varies, atom.choices == 0 { shape.choices += atom.size > 1 ? times : 1 }
    }

    private mutating func number() -> Int {
        var value = 0
        while let digit = next, ("0"..."9").contains(digit) {
            (value, at) = (value * 10 + Int(digit.value) - 48, at + 1)
        }
        return value
    }

    private mutating func atom() -> RegexShape {
        if accept("(") {
            if accept("?") { at += 1 }
            var group = alternatives()
            (group.size, at) = (group.size + 1, at + 1)
            return group
        }
        if accept("^") || accept("$") { return RegexShape(size: 1) }
        if accept(".") { return shape(ofClass: ~Self.set("\n"..."\n"), wideBytes: 1) }
        if accept("[") { return bracketedClass() }
        let (set, isWide) = member()
        guard set.nonzeroBitCount <= 1 else { return shape(ofClass: set, wideBytes: isWide ? 1 : 0) }
        literals |= set
        return RegexShape(size: 1)
    }

    private mutating func bracketedClass() -> RegexShape {
        let isNegated = accept("^")
        var (all, wide) = (UInt128(0), isNegated ? 1 : 0)
        while next != nil, !accept("]") {
            var (set, isWide) = member()
            if next == "-", pattern[at + 1] != UInt8(ascii: "]") {
                at += 1
                let high = member()
                (set, isWide) = (high.set << 1 &- set, high.isWide)
            }
            all |= set
            if isWide { wide += 1 }
        }
        return shape(ofClass: isNegated ? ~all : all, wideBytes: 4 * wide)
    }

    private mutating func shape(ofClass set: UInt128, wideBytes: Int) -> RegexShape {
        if !classes.contains(set) { classes.append(set) }
        let hides = wideBytes > 0 || set & literals != 0 || classes.contains { set & $0 != 0 && set & ~$0 != 0 }
        return RegexShape(size: 1, choices: hides ? 1 : 0, classBytes: wideBytes)
    }

    /// Reads a character or an escape.
    /// - Returns: its set, and whether it reaches beyond ASCII.
    private mutating func member() -> (set: UInt128, isWide: Bool) {
        let isEscaped = accept("\\")
        let scalar = Unicode.Scalar(pattern[at])
        repeat { at += 1 } while at < pattern.count && UTF8.isContinuation(pattern[at])
        let word = Self.set("0"..."9") | Self.set("A"..."Z") | Self.set("a"..."z") | Self.set("_"..."_")
        let blank = Self.set("\t"..."\n") | Self.set("\u{C}"..."\r") | Self.set(" "..." ")
        switch isEscaped ? scalar : nil {
        case "d": return (Self.set("0"..."9"), false)
        case "D": return (~Self.set("0"..."9"), true)
        case "w", "b", "B": return (word, false)
        case "W": return (~word, true)
        case "s": return (blank, false)
        case "S": return (~blank, true)
        case "t": return (Self.set("\t"..."\t"), false)
        case "n": return (Self.set("\n"..."\n"), false)
        case "r": return (Self.set("\r"..."\r"), false)
        default: return (Self.set(scalar...scalar), !scalar.isASCII)
        }
    }

    private static func set(_ range: ClosedRange<Unicode.Scalar>) -> UInt128 {
        (2 as UInt128) << range.upperBound.value &- (1 as UInt128) << range.lowerBound.value
    }
}
