import TupleSpace

/// Queries that examine very many tuples. Another thread answers them from a picture of the state, so that they do not delay anything else.
///
/// Readers take turns. Equal queries of one caller share an answer.
struct LongReads: Sendable {
    struct Question: Hashable, Sendable {
        /// An encoded `Query`.
        var query: [UInt8]
        var credential: Credential
        var reader: Requester
    }

    private struct Group {
        var question: Question
        /// The reads whose clients still wait.
        var reads: [ReadRounds.Read] = []
    }

    private var groups: [UInt64: Group] = [:]
    private var lastNumber: UInt64 = 0
    /// The numbers of the groups that have not begun.
    private var waiting: [Question: UInt64] = [:]
    /// May also have the numbers of groups that were forgotten.
    private var turns = Turns<UInt64>()
    private var inFlight: [UInt64] = []
    private var numbers: [RequestToken: UInt64] = [:]
    private(set) var held = Holdings()

    /// Whether there are queries, and the thread that answers them is free.
    var canBegin: Bool { inFlight.isEmpty && !waiting.isEmpty }

    mutating func append(_ read: ReadRounds.Read) {
        let question = Question(query: read.query, credential: read.credential, reader: read.reader)
        let number = waiting[question] ?? open(question)
        groups[number]?.reads.append(read)
        numbers[read.token] = number
        held.add(bytes: read.query.count, for: read.reader)
    }

    private mutating func open(_ question: Question) -> UInt64 {
        if turns.count > 2 * waiting.count { turns.removeAll { [groups] in groups[$0] == nil } }
        lastNumber += 1
        groups[lastNumber] = Group(question: question)
        waiting[question] = lastNumber
        turns.append(lastNumber, of: question.reader)
        return lastNumber
    }

    mutating func forget(_ token: RequestToken) {
        guard let number = numbers.removeValue(forKey: token), let question = groups[number]?.question else { return }
        held.remove(bytes: question.query.count, for: question.reader)
        groups[number]?.reads.removeAll { $0.token == token }
        guard groups[number]?.reads.isEmpty == true else { return }
        groups[number] = nil
        if !inFlight.contains(number) { waiting[question] = nil }
    }

    /// Returns the next questions. They are in flight until `end`.
    mutating func begin(atMost limit: Int) -> [(question: Question, reads: [ReadRounds.Read])] {
        var begun: [(question: Question, reads: [ReadRounds.Read])] = []
        while begun.count < limit, let number = turns.next() {
            guard let group = groups[number] else { continue }
            waiting[group.question] = nil
            inFlight.append(number)
            begun.append((group.question, group.reads))
        }
        return begun
    }

    /// - Returns: for each question, in order, the reads whose clients still wait.
    mutating func end() -> [[ReadRounds.Read]] {
        let ended = inFlight.map { groups.removeValue(forKey: $0)?.reads ?? [] }
        inFlight = []
        for read in ended.joined() {
            numbers[read.token] = nil
            held.remove(bytes: read.query.count, for: read.reader)
        }
        return ended
    }
}
