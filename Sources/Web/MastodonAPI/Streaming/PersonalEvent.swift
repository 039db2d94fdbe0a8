import Microblog
import TupleSpace

/// An event whose text is for one reader alone. The dispatcher only names it. The reader's stream makes the text, with
/// the reader's rights at that time.
enum PersonalEvent: Sendable {
    case notification(BlogNotification)
    /// A new or changed post or boost, with the name of its event.
    case post(TupleID, name: String)
    case conversation(withLast: TupleID)
    case markedConversation(PersonalRecord)
}
