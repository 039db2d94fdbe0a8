import BlogText
import Localization

/// What a post asks its readers. Both kinds take votes, and apps show both as polls.
package indirect enum PostQuestion: Hashable, Sendable {
    /// Its votes are secret and final.
    case poll(Poll)
    /// Its votes are answers by name, which people may change.
    case event(EventPlan)

    private static let answerTitles = EventAnswer.allCases.map(\.title.description)

    /// A vote's choices are positions in this list.
    package var options: [String] {
        switch self {
        case .poll(let poll): poll.options
        case .event: Self.answerTitles
        }
    }

    /// Whether voters may choose several options.
    package var isMultiple: Bool {
        switch self {
        case .poll(let poll): poll.isMultiple
        case .event: false
        }
    }

    /// When the voting ends.
    package var end: WallTime {
        switch self {
        case .poll(let poll): poll.end
        case .event(let plan): plan.closingTime
        }
    }

    /// Remote polls may be open for ever.
    package var hasEnd: Bool { end < Poll.endLimit - .milliseconds(1) }

    /// When the poll or the event itself is over.
    package var lastMoment: WallTime {
        switch self {
        case .poll(let poll): poll.end
        case .event(let plan): plan.lastMoment
        }
    }

    /// Only votes with this digest count.
    package var digest: UInt64 {
        switch self {
        case .poll(let poll): poll.digest
        case .event: EventAnswer.question
        }
    }

    /// Whether a vote may have exactly these choices.
    package func allows(_ choices: [Int]) -> Bool {
        !choices.isEmpty && (isMultiple || choices.count == 1) && choices.allSatisfy(options.indices.contains)
            && Set(choices).count == choices.count
    }
}

extension PostDetails {
    package var poll: Poll? { if case .poll(let poll) = question { poll } else { nil } }
    package var event: EventPlan? { if case .event(let plan) = question { plan } else { nil } }

    /// Moves the end of the poll, if there is one.
    package mutating func endPoll(at end: WallTime) {
        guard var poll else { return }
        poll.end = end
        question = .poll(poll)
    }

    /// Clients of the tuplespace, feeds and earlier servers do not know questions. For them, these lines follow the
    /// message: a poll's options, or an event's time and place.
    package var questionLines: String {
        if let poll { return poll.options.map { "\n- \($0)" }.joined() }
        return shownEvent.map { "\n\n" + $0.lines.joined(separator: "\n") } ?? ""
    }

    /// The texts in those lines that the author wrote, for filters.
    var wordsInQuestionLines: [String] { poll?.options ?? shownEvent.map { [$0.occasion.place] } ?? [] }

    /// The message for the post's tuple: the author's words and the question's lines.
    package func message(_ words: String) -> String {
        words.hasSuffix(questionLines) ? words : words + questionLines
    }

    /// The author's own text, without the question's lines.
    package func ownText(of message: String) -> String {
        if !attachments.isEmpty, message == PostRules.wordlessMessage { return "" }
        guard question != nil || remoteEvent != nil, message.hasSuffix(questionLines) else { return message }
        return String(message.dropLast(questionLines.count))
    }
}
