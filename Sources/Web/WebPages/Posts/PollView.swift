import HTMLTemplates
import RichText
import HTTPServer
import MicroblogHTTP
import Localization
import Microblog
import TupleSpace
import WebBasics

/// A post's poll as HTML: a form if the viewer can vote, otherwise the results. The bars are `<progress>`, because the page's policy forbids inline
/// styles.
struct PollView {
    private let results: QuestionResults
    /// The language of the options.
    private let language: String?
    private let emoji: [CustomEmoji]
    private let now: WallTime
    private let say: Language
    /// The page with the voters' names; nil for a secret poll.
    private let voters: String?
    private let form: (action: String, fields: PostFormFields)?

    /// - Parameter fields: nil if the reader is not signed in.
    init(
        _ results: QuestionResults, of post: TupleID, language: String?, emoji: [CustomEmoji], now: WallTime,
        fields: PostFormFields?, _ say: Language
    ) {
        self.emoji = emoji
        self.results = results
        self.language = language == say.code ? nil : language
        self.now = now
        self.say = say
        voters = if case .poll(let poll) = results.question, poll.showsNames { PagePath.votes(in: post) } else { nil }
        let mayVote = results.isOpenToReader && !results.isOver(at: now)
        form = mayVote ? fields.map { ("/posts/\(post)/vote", $0) } : nil
    }

    var html: HTML {
        form.map(choices)
            ?? "<div class=\"poll\"\(attribute(say.code))>\(standing)<p class=\"quiet\">\(figures)</p></div>\n"
    }

    private func choices(_ form: (action: String, fields: PostFormFields)) -> HTML {
        let poll = results.question
        let kind: HTML = poll.isMultiple ? "type=\"checkbox\"" : "type=\"radio\" required"
        let options: [HTML] = poll.options.enumerated().map { number, option in
            "<label><input \(kind) name=\"choice\" value=\"\(number)\"> \(name(option))</label>"
        }
        let legend = [
            poll.isMultiple ? say("Choose one or more") : say("Choose one"),
            voters == nil ? nil : say("Readers of this poll see your name with your vote."),
        ]
        return """
            <form class="poll"\(attribute(say.code)) method="post" action="\(form.action)"><fieldset>\
            <legend class="quiet">\(legend.compactMap { $0 }.joined(separator: " · "))</legend>\(options.joined())\
            </fieldset>\(form.fields.html)<button class="button small plain" type="submit">\(say("Vote"))</button>\
            <p class="quiet">\(figures)</p></form>

            """
    }

    private var standing: HTML {
        let votes = results.votes(at: now)
        let people = max(results.voters, 1)
        return results.question.options.enumerated().map { number, option -> HTML in
            let own: HTML =
                results.ownChoices.contains(number) ? " <span class=\"count\">\(say("your vote"))</span>" : ""
            guard let votes else { return "<p>\(name(option))\(own)</p>" }
            let percent = (votes[number] * 100 + people / 2) / people
            return """
                <label>\(name(option))\(own) <span class="count">\(votes[number]) · \(percent) %</span>\
                <progress max="\(people)" value="\(votes[number])"></progress></label>
                """
        }.joined()
    }

    private var figures: HTML {
        let isSecret = results.votes(at: now) == nil
        let parts: [HTML?] = [
            HTML(text: say("\(results.voters) voters")), results.question.hasEnd ? end : nil,
            isSecret
                ? HTML(text: say("results are shown at the end"))
                : voters.map { "<a href=\"\($0)#answers\">\(say("See who voted"))</a>" },
        ]
        return parts.compactMap { $0 }.joined(separator: " · ")
    }

    private var end: HTML {
        let end = results.question.end
        guard !results.isOver(at: now) else { return HTML(text: say("ended")) }
        let left = end.since(now).wholeMinutes
        let words: String =
            switch left {
            case ..<60: say("\(max(left, 1)) min left")
            case ..<2_880: say("\(left / 60) h left")
            default: say("\(left / 1_440) d left")
            }
        return "<span title=\"\(Timestamp.readable(end))\">\(words)</span>"
    }

    private func name(_ option: String) -> HTML {
        "<bdi\(attribute(language ?? ""))>\(HTMLRenderer.html(of: option, with: emoji))</bdi>"
    }

    /// The language of a part, if the options are in another one than the page.
    private func attribute(_ code: String) -> HTML { language == nil ? "" : " lang=\"\(code)\"" }
}
