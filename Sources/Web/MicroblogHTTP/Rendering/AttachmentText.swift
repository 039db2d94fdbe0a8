import Localization
import Microblog

extension PostContent {
    /// The words that stand for a post without text, such as `3 pictures`. Nil if it has no attachments.
    package func nameOfAttachments(_ say: Language) -> String? {
        guard let first = attachments.first else { return nil }
        if let label = first.image.label { return label.name }
        return switch first.kind.traits.presentation {
        case .videoPlayer: say("Video")
        case .audioPlayer: say("Audio")
        case .picture, .link: say("\(attachments.count) pictures")
        }
    }
}
