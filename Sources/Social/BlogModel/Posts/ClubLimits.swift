import Localization

/// A post that stays on this site may have more pictures and options than other instances show, and a poll with names.
package enum ClubLimits {
    /// The reason why a post with these details cannot leave the site; nil if it can.
    package static func excess(of details: PostDetails) -> Phrase? {
        let (pictures, options) = (details.attachments.count, details.poll?.options.count ?? 0)
        if pictures > BlogLimits.picturesPerPost {
            let (usual, most) = (BlogLimits.picturesPerPost, BlogLimits.picturesPerClubPost)
            return Phrase(
                "A post that people outside this site can see has at most \(usual) pictures; this one has \(pictures). A post for members or a group can have \(most)."
            )
        }
        if options > Poll.optionCount.upperBound {
            let (usual, most) = (Poll.optionCount.upperBound, Poll.clubOptionCount.upperBound)
            return Phrase(
                "A poll that people outside this site can see has at most \(usual) options; this one has \(options). A poll for members or a group can have \(most)."
            )
        }
        guard details.poll?.showsNames == true else { return nil }
        return Phrase(
            "A poll that people outside this site can see cannot show who voted. Post it for members or a group.")
    }
}
