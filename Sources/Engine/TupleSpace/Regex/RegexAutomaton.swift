import Glibc

/// Matches one regular expression with the texts of one search, and charges the steps that it takes. See docs/decisions/work.md.
///
/// Like RE2, it builds a deterministic automaton only as far as the texts lead. Each search begins with an empty one, so all servers take the same
/// steps. Changing these steps changes prices, and needs a feature level.
struct RegexAutomaton {
    /// The allowance is checked after this many bytes.
    private static var stretch: Int { 4_096 }

    private let alphabet: RegexAlphabet
    private var states: RegexStates

    /// Returns nil if the pattern is invalid, or if the allowance is not enough.
    init?(_ pattern: UnsafeRawBufferPointer, _ allowance: inout WorkAllowance) {
        guard allowance.spend(WorkPrices.regexParsing(bytes: pattern.count)),
            let syntax = try? RegexParser.parse(pattern)
        else { return nil }
        alphabet = RegexAlphabet(syntax)
        // The last column is for the end of the text.
        states = RegexStates(RegexProgram(syntax), columns: alphabet.count + 1)
        guard allowance.spendAfterwards(states.program.instructions.count * WorkPrices.regexInstruction) else {
            return nil
        }
    }

    /// - Parameter text: valid UTF-8.
    /// - Returns: nil if the allowance is not enough to find out.
    mutating func matches(_ text: UnsafeRawBufferPointer, _ allowance: inout WorkAllowance) -> Bool? {
        // `done` counts the bytes that have been read, from either end.
        var (state, done) = (RegexStates.initial, 0)
        while state >= 0 {
            var price = WorkPrices.regexStretch
            if state == RegexStates.initial, let byte = states.firstByte, let base = text.baseAddress {
                let found = memchr(base + done, Int32(byte), text.count - done).map { base.distance(to: $0) }
                price &+= ((found ?? text.count) - done) / WorkPrices.regexSkippedBytes
                done = found ?? text.count
            }
            if let (scalar, column) = followKnown(text, &state, &done, &price) {
                state = states.successor(of: state, by: scalar, column: column, price: &price)
            }
            guard allowance.spendAfterwards(price) else { return nil }
        }
        return state == RegexStates.matched
    }

    /// Reads a stretch of the text. It stops early at a result, in the initial state, or after a character whose transition is unknown.
    /// - Returns: that character, which is nil for the end of the text.
    @inline(__always)
    private func followKnown(
        _ text: UnsafeRawBufferPointer, _ state: inout RegexStates.State, _ done: inout Int, _ price: inout Int
    ) -> (scalar: UInt32?, column: Int)? {
        let (begun, end, isBackward) = (done, min(text.count, done &+ Self.stretch), states.program.isBackward)
        let (rows, columns) = (states.rows.span, alphabet.asciiColumns.span)
        defer { price &+= (done &- begun) &* WorkPrices.regexByte }
        while done < end {
            var offset = isBackward ? text.count &- 1 &- done : done
            var (scalar, bytes) = (UInt32(text[offset]), 1)
            let column: Int
            if scalar < 0x80 {
                column = Int(columns[Int(scalar)])
            } else {
                while isBackward, offset > 0, UTF8.isContinuation(text[offset]) { offset &-= 1 }
                (scalar, bytes) = text.scalar(at: offset)
                column = alphabet.column(ofWide: scalar)
                price &+= alphabet.comparisons &* WorkPrices.regexByte
            }
            done &+= bytes
            let next = rows[Int(state) &+ column]
            if next == RegexStates.unknown { return (scalar, column) }
            state = next
            if next <= RegexStates.initial { return nil }
        }
        guard done >= text.count else { return nil }
        let last = rows[Int(state) + alphabet.count]
        if last == RegexStates.unknown { return (nil, alphabet.count) }
        state = last
        return nil
    }
}
