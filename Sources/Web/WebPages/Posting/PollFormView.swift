import MicroblogHTTP
import Localization
import Microblog

/// The poll that the user typed into the post form. It may be empty.
struct PollDraft: Sendable {
    var options = [String](repeating: "", count: Poll.optionCount.upperBound)
    var seconds = 86_400
    var isMultiple = false

    init() {}

    init(_ form: Parameters) {
        options = options.indices.map { form["option\($0 + 1)"] ?? "" }
        seconds = form["duration"].flatMap { Int($0) } ?? seconds
        isMultiple = form.flag("several")
    }

    var isEmpty: Bool { options.allSatisfy { $0.allSatisfy(\.isWhitespace) } }

    /// The fields that distinguish one form from another.
    var fields: [String] { isEmpty ? [] : options + [String(seconds), String(isMultiple)] }

    /// - Throws: the problem with the poll, in words for the user.
    func poll(from now: WallTime) throws -> Poll? {
        isEmpty ? nil : try Poll(options: options, isMultiple: isMultiple, lasting: seconds, from: now)
    }
}

/// The same poll for the post form's template.
struct PollFormView: Encodable, Sendable {
    struct Option: Encodable, Sendable {
        var number: Int
        var text: String
        let limit = Poll.optionLength
    }

    var options: [Option]
    var durations: [Choice]
    var isMultiple: Bool
    var isOpen: Bool

    init(_ draft: PollDraft, _ say: Language) {
        options = draft.options.enumerated().map { Option(number: $0 + 1, text: $1) }
        let known = [
            (3_600, say("\(1) hours")), (21_600, say("\(6) hours")), (86_400, say("\(1) days")),
            (259_200, say("\(3) days")), (604_800, say("\(7) days")),
        ]
        durations = known.map { Choice(value: String($0), label: $1, isChosen: $0 == draft.seconds) }
        isMultiple = draft.isMultiple
        isOpen = !draft.isEmpty
    }
}
