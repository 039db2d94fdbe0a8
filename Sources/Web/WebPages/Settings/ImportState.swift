import HTTPServer
import Localization
import Microblog
import TupleJSON
import TupleSpace

/// The progress of an import, or its result.
struct ImportState: Encodable, Sendable {
    struct Reason: Encodable, Sendable {
        var text: String
        var count: Int
        var examples: String?
    }

    var done = 0
    /// The number of entries to import, or nil when the import has ended.
    var total: Int?
    var notice: String?
    var problem: String?
    /// The reason why the file was refused. Sending the same file again would not help.
    var refusal: String?
    var leftOut: [Reason] = []
    var hasLeftOut = false
    var waiting = 0
    /// Whether entries wait or have failed.
    var hasReport = false

    init(done: Int, total: Int) {
        self.done = done
        self.total = total
    }

    /// - Parameter leftOut: entries that were left out while the file was read, before the import began.
    init(_ result: Result<AccountImport, any Error>, _ leftOut: SkippedItems, _ say: Language) {
        var leftOut = leftOut
        switch result {
        case .success(let done):
            leftOut.add(done.leftOut)
            var sentences = [say("\(done.posts) new posts were imported.")]
            if done.knownPosts > 0 { sentences.append(say("\(done.knownPosts) were already here.")) }
            if done.marks > 0 { sentences.append(say("New follows, mutes, blocks and bookmarks: \(done.marks).")) }
            waiting = done.waiting
            hasReport = waiting > 0 || !leftOut.isEmpty
            if waiting > 0 { sentences.append(ImportProgressPages.summary(waiting: waiting, say)) }
            if done.hasUnlistedFailures {
                sentences.append(
                    say("Not all failures could be saved. Clear their list, and import the file again later."))
            }
            notice = sentences.joined(separator: " ")
        case .failure(let problem as BlogError) where problem.kind == .invalid: refusal = say(problem)
        case .failure(let problem as BlogError): self.problem = say(problem)
        case .failure(let failure as Failure) where failure.code == .noLeader:
            problem = say(Phrase("Too few servers answer").sentence)
        case .failure(let failure as Failure): problem = failure.message.sentence
        case .failure(let error as APIError): problem = error.message.sentence
        case .failure: problem = say("The import has stopped.")
        }
        self.leftOut = leftOut.reasons.map { reason in
            let examples = reason.examples.joined(separator: ", ")
            return Reason(text: say(reason.phrase), count: reason.count, examples: examples.isEmpty ? nil : examples)
        }
        hasLeftOut = !leftOut.isEmpty
    }

    var json: JSON {
        if let total { return ["done": .count(done), "total": .count(total)] }
        if let problem = problem ?? refusal { return ["error": .string(problem)] }
        return [
            "result": .text(notice), "waiting": .count(waiting), "progress": "/api/starling/import",
            "failures": .string(ImportProgressPages.failuresPath),
            "left_out": .array(
                leftOut.map {
                    ["reason": .string($0.text), "count": .count($0.count), "examples": .text($0.examples)]
                }),
        ]
    }
}
