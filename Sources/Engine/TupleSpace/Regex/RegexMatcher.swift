import Glibc

/// One regular expression during one search. A waiter is compared with a single tuple, so the automaton is built only if it is needed.
struct RegexMatcher {
    /// The automaton searches a longer text faster.
    private static var shortBytes: Int { 1_024 }

    private let pattern: UnsafeRawBufferPointer
    private var automaton: RegexAutomaton?
    private var isFirstText = true

    /// - Parameter pattern: an expression that `RegexDialect` accepts.
    init(_ pattern: UnsafeRawBufferPointer) { self.pattern = pattern }

    /// - Returns: nil if the allowance is not enough to find out.
    mutating func matches(_ text: UnsafeRawBufferPointer, _ allowance: inout WorkAllowance) -> Bool? {
        if isFirstText {
            isFirstText = false
            var price = WorkPrices.regexGlance(bytes: pattern.count)
            let isRuledOut = lacksPlainPart(text, &price)
            guard allowance.spendAfterwards(price) else { return nil }
            if isRuledOut { return false }
        }
        if let result = automaton?.matches(text, &allowance) { return result }
        guard automaton == nil else { return nil }
        automaton = RegexAutomaton(pattern, &allowance)
        return automaton?.matches(text, &allowance)
    }

    /// Whether each alternative of the expression requires a run of plain characters that the text lacks.
    private func lacksPlainPart(_ text: UnsafeRawBufferPointer, _ price: inout Int) -> Bool {
        var (start, at, depth, lacksOne) = (0, 0, 0, false)
        while at <= pattern.count {
            var end = at
            let isRequired = depth == 0
            let sign = at < pattern.count ? Unicode.Scalar(pattern[at]) : "|"
            switch sign {
            case "*", "?", "{":
                // The last character may be optional.
                repeat { end -= 1 } while end > start && UTF8.isContinuation(pattern[end])
                if pattern[at] == UInt8(ascii: "{") { at = place(of: "}", after: at) }
            case "[": at = place(of: "]", after: at)
            case "\\": at += 1
            case "(": depth += 1
            case ")": depth -= 1
            case "+", ".", "^", "$", "|": break
            default:
                at += 1
                continue
            }
            if isRequired, !lacksOne, end > start { lacksOne = lacks(start..<end, in: text, &price) }
            if isRequired, sign == "|" {
                guard lacksOne, at < pattern.count else { return lacksOne }
                lacksOne = false
            }
            at += 1
            start = at
        }
        return false
    }

    /// The place of the next such sign that is not escaped.
    private func place(of sign: Unicode.Scalar, after start: Int) -> Int {
        var at = start
        while at < pattern.count, pattern[at] != UInt8(ascii: sign) { at += pattern[at] == UInt8(ascii: "\\") ? 2 : 1 }
        return at
    }

    private func lacks(_ run: Range<Int>, in text: UnsafeRawBufferPointer, _ price: inout Int) -> Bool {
        guard let signs = pattern.baseAddress, let bytes = text.baseAddress, run.count <= text.count else {
            return true
        }
        let isAtStart = run.lowerBound == 1 && pattern[0] == UInt8(ascii: "^")
        guard isAtStart || text.count <= Self.shortBytes else { return false }
        for place in 0..<(isAtStart ? 1 : text.count - run.count + 1) {
            price &+= 1
            guard text[place] == pattern[run.lowerBound] else { continue }
            price &+= WorkPrices.regexStretch
            if memcmp(bytes + place, signs + run.lowerBound, run.count) == 0 { return false }
        }
        return true
    }
}
