import RichText
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace
import WebBasics

extension Entities {
    static func options(of question: PostQuestion, _ details: PostDetails) -> [String] {
        switch question {
        case .poll(let poll): poll.options
        case .event: EventAnswer.titles(in: EventText.language(of: details))
        }
    }

    /// - Parameter post: the poll's post, whose id is also the id of the poll.
    func poll(
        _ results: QuestionResults, of post: TupleID, by author: Account, _ details: PostDetails,
        emoji: [CustomEmoji] = []
    ) -> JSON {
        let (question, now) = (results.question, sources.clock.now)
        let votes = results.votes(at: now)
        let common: JSON = [
            "id": .string(post.description),
            "expires_at": .text(question.hasEnd ? Timestamp.precise(question.end) : nil),
            "expired": .bool(results.isOver(at: now)), "multiple": .bool(question.isMultiple),
            "votes_count": .count(results.voteCount), "voters_count": .count(results.voters),
            "options": .array(
                Self.options(of: question, details).enumerated().map { index, title in
                    ["title": .string(title), "votes_count": votes.map { .count($0[index]) } ?? .null]
                }), "emojis": self.emoji(emoji),
        ]
        guard let reader else { return common }
        // Apps show a form to users who have not voted. An author who cannot vote counts as one who has.
        return common.adding([
            "voted": .bool(
                !results.ownChoices.isEmpty || reader.name == author.name && details.poll?.takesAuthorsVote == false),
            "own_votes": .array(results.ownChoices.map { .count($0) }),
        ])
    }
}
