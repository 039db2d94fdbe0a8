import MicroblogHTTP
import Localization
import Microblog

/// The poll that the user typed into the post form. It may be empty.
struct PollDraft: Sendable {
    var options = [String](repeating: "", count: Poll.clubOptionCount.upperBound)
    var seconds = 604_800
    var isMultiple = false
    var showsNames = false

    init() {}

    init(_ form: Parameters) {
        options = options.indices.map { form["option\($0 + 1)"] ?? "" }
        seconds = form["duration"].flatMap { Int($0) } ?? seconds
        isMultiple = form.flag("several")
        showsNames = form.flag("names")
    }

    var isEmpty: Bool { options.allSatisfy { $0.allSatisfy(\.isWhitespace) } }

    /// The fields that distinguish one form from another. Servers of all versions compute the same for a secret poll with four options.
    var fields: [String] {
        guard !isEmpty else { return [] }
        let usual = Poll.optionCount.upperBound
        return options.prefix(usual)
            + [String(seconds), String(isMultiple), showsNames ? "names" : nil].compactMap { $0 }
            + options.dropFirst(usual).filter { !$0.isEmpty }.map { "option \($0)" }
    }

    /// - Throws: the problem with the poll, in words for the user.
    func poll(from now: WallTime) throws -> Poll? {
        guard !isEmpty else { return nil }
        return try Poll(options: options, isMultiple: isMultiple, showsNames: showsNames, lasting: seconds, from: now)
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
    var showsNames: Bool
    var isOpen: Bool

    init(_ draft: PollDraft, _ say: Language) {
        options = draft.options.enumerated().map { Option(number: $0 + 1, text: $1) }
        let known = [
            (3_600, say("\(1) hours")), (21_600, say("\(6) hours")), (86_400, say("\(1) days")),
            (259_200, say("\(3) days")), (604_800, say("\(7) days")),
        ]
        durations = known.map { Choice(value: String($0), label: $1, isChosen: $0 == draft.seconds) }
        isMultiple = draft.isMultiple
        showsNames = draft.showsNames
        isOpen = !draft.isEmpty
    }
}
