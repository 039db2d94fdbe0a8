import Localization
import Microblog

extension Status {
    /// Describes the post in a line of text, without anything that a content warning or one of the reader's filters hides.
    func excerpt(in place: PostFilter.Place, _ say: Language) -> String {
        filterTitle(in: place).map { say("Filtered: \($0)") } ?? original.post.excerpt(say)
    }
}
