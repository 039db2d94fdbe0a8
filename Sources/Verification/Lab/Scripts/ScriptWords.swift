/// The words of a script's line that have not been read yet.
struct ScriptWords {
    struct Problem: Error {
        let text: String

        init(_ text: String) { self.text = text }
    }

    /// Word processors replace plain quotation marks.
    private static let quotes: Set<Character> = ["\"", "'", "“", "”", "„", "‘", "’", "«", "»"]

    private var rest: Substring

    init(_ line: Substring) {
        rest = line
        skip(0)
    }

    var isAtEnd: Bool { rest.isEmpty }
    /// The next word in lower case.
    var next: String { nextAsTyped.lowercased() }

    private var nextAsTyped: Substring { rest.prefix { !Self.separates($0) && $0 != "#" } }

    /// A copy from a web page may contain spaces without width.
    private static func separates(_ character: Character) -> Bool {
        character.isWhitespace || [",", ";", "\u{200B}", "\u{FEFF}"].contains(character)
    }

    private mutating func skip(_ count: Int) {
        rest = rest.dropFirst(count).drop(while: Self.separates)
        if rest.hasPrefix("#") || rest.hasPrefix("//") { rest = "" }
    }

    mutating func skipWord() { skip(nextAsTyped.count) }

    mutating func accept(_ keywords: String...) -> Bool {
        guard keywords.contains(next) else { return false }
        skipWord()
        return true
    }

    func expected(_ what: String) -> Problem {
        Problem("expected \(what), but " + (isAtEnd ? "the line ends" : "found “\(nextAsTyped.prefix(40))”"))
    }

    mutating func sentence() throws(Problem) -> String {
        guard !isAtEnd else { throw expected("a sentence") }
        defer { rest = "" }
        return rest.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    /// Reads a word, or several in quotation marks. Returns nil if the line goes on with something else.
    mutating func tuple() throws(Problem) -> String? {
        guard let first = rest.first, !["at", "by", "for"].contains(next) else { return nil }
        let isQuoted = Self.quotes.contains(first)
        let word = isQuoted ? rest.dropFirst().prefix { !Self.quotes.contains($0) } : nextAsTyped
        if isQuoted, word.endIndex == rest.endIndex { throw Problem("the closing quotation mark is missing") }
        guard (1...RunScript.maximumWordBytes).contains(word.utf8.count) else {
            throw Problem("a tuple has 1 to \(RunScript.maximumWordBytes) bytes")
        }
        skip(word.count + (isQuoted ? 2 : 0))
        return String(word)
    }

    mutating func number(_ range: ClosedRange<Int>, unit: String? = nil) throws(Problem) -> Int {
        let digits = next.prefix(while: \.isNumber)
        guard let number = Int(digits), range.contains(number), next == digits || next == digits + (unit ?? "") else {
            throw expected("a number from \(range.lowerBound) to \(range.upperBound)")
        }
        skip(digits.count)
        if let unit { _ = accept(unit) }
        return number
    }

    mutating func milliseconds() throws(Problem) -> UInt64 {
        _ = accept("for")
        let (digits, problem) = (rest.prefix { $0.isNumber || $0 == "." }, expected("a time such as 20 ms or 1.5 s"))
        guard var time = Double(digits) else { throw problem }
        skip(digits.count)
        if accept("s", "sec", "second", "seconds") {
            time *= 1_000
        } else if digits.contains(".") || !accept("ms", "millisecond", "milliseconds") {
            throw problem
        }
        guard time <= Double(RunScript.maximumSeconds * 1_000) else {
            throw Problem("a run lasts at most \(RunScript.maximumSeconds) seconds")
        }
        return UInt64(time.rounded())
    }

    mutating func server(of count: Int) throws(Problem) -> Int {
        let names = (0..<count).map(RunScript.name)
        guard let server = names.firstIndex(of: next) else {
            throw expected("a server (\(names.joined(separator: ", ")))")
        }
        skipWord()
        return server
    }

    /// Reads at least one server.
    mutating func servers(of count: Int) throws(Problem) -> [Int] {
        var servers = Set<Int>()
        repeat {
            servers.insert(try server(of: count))
        } while accept("and") || (next.count == 1 && next.allSatisfy(\.isLetter))
        return servers.sorted()
    }
}
