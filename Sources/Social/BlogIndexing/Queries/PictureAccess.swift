import Base64Coding
import BlogModel
import Federation
import Sodium
import TupleSpace

/// Decides who may see which image. An image that everybody may see has a plain address. Any other address ends with a
/// signature, which the server gives only to readers of a post that shows the image. The image's id alone is no secret:
/// it contains the time of the upload, and is easy to guess.
package struct PictureAccess {
    let state: BlogIndex.State

    /// Whether a reader may see an image without a signature: it is on the owner's profile, or in a post by the owner that the reader may see.
    /// - Parameter reader: nil for a visitor who is not signed in.
    package func isShown(picture image: TupleID, of owner: AccountName, to reader: Reader?) -> Bool {
        if owner == PictureRecord.emojiOwner || isOnProfile(picture: image, of: owner) { return true }
        return isInPost(image, of: owner, readableBy: reader)
    }

    /// The record of a file that the reader may download now. No signature gives this right.
    /// - Parameter record: nil if the file is deleted. A report may still have it.
    package func download(_ id: TupleID, _ record: PictureRecord?, for reader: Reader?, seesReports: Bool)
        -> PictureRecord?
    {
        if seesReports, let copy = state.media.reportedCopy(of: id) { return copy }
        guard let record else { return nil }
        return reader?.name == record.owner || isInPost(id, of: record.owner, readableBy: reader) ? record : nil
    }

    private func isInPost(_ image: TupleID, of owner: AccountName, readableBy reader: Reader?) -> Bool {
        let access = state.access(for: reader)
        // Readers of further posts get a signature.
        return state.picturedPosts.hasPost(showing: image, by: owner, amongOldest: StatusPage.lookedAt) {
            state.author(ofPost: $0) == owner && access.allows($0)
        }
    }

    /// Whether visitors may see an image. A closed site hides its members' profile pictures, too.
    package func isPublic(picture image: TupleID, of owner: AccountName) -> Bool {
        state.members.access == .closed
            ? owner == PictureRecord.emojiOwner : isShown(picture: image, of: owner, to: nil)
    }

    /// The readers whose signatures for an image are valid now.
    package func signedReaders(ofPicture image: TupleID, of owner: AccountName) -> [PictureReaders] {
        isPosted(picture: image, of: owner) || isOnProfile(picture: image, of: owner) ? [.owner, .readers] : [.owner]
    }

    package func isOnProfile(picture image: TupleID, of owner: AccountName) -> Bool {
        guard let account = state.accounts[owner.key], account.name == owner else { return false }
        return [account.shownProfile.avatar, account.shownProfile.header].contains(image)
    }

    /// Whether any post by the owner shows the image, whoever may read that post.
    package func isPosted(picture image: TupleID, of owner: AccountName) -> Bool {
        state.picturedPosts.hasPost(showing: image, by: owner) { state.author(ofPost: $0) == owner }
    }

    /// Some of the user's posts that show pictures.
    package func picturedPosts(by name: AccountName, limit: Int) -> Set<TupleID> {
        var posts: Set<TupleID> = []
        state.picturedPosts.forEach(showing: TupleID.zero...TupleID.max, by: name) { post in
            if state.author(ofPost: post) == name { posts.insert(post) }
            return posts.count < limit
        }
        return posts
    }

    /// The owner's pictures that no profile, post or scheduled post shows.
    package func loosePictures(of owner: AccountName) -> [TupleID] {
        var pictures: [TupleID] = []
        state.media.pictures(of: owner).forEach(newestFirst: false) { picture in
            pictures.append(picture)
            return true
        }
        return pictures.filter { picture in
            !isPosted(picture: picture, of: owner) && !isShown(picture: picture, of: owner, to: nil)
                && !state.ownRecords.isScheduled(picture: picture, by: owner)
        }
    }

    /// An image with its address, for a reader who may see it. For others than the owner, it works as long as a post shows the image.
    package func shown(
        _ image: AttachedPicture, _ record: PictureRecord? = nil, of owner: AccountName, for reader: AccountName?
    ) -> ShownPicture {
        let id = image.id
        let isForAll = isPublic(picture: id, of: owner)
        return shown(
            image, record ?? state.media[id], of: owner,
            signedFor: isForAll ? nil : reader == owner ? .owner : .readers)
    }

    /// An image of a reported post with its address, for a moderator. It works as long as the report is open, even if the post is deleted.
    func shown(_ image: AttachedPicture, inReportedPostOf owner: AccountName) -> ShownPicture {
        // A picture that was not kept can be seen until its post is deleted.
        guard let record = state.media.reportedCopy(of: image.id) else {
            return shown(image, of: owner, for: nil)
        }
        return shown(image, record, of: owner, signedFor: .moderators)
    }

    /// - Parameter readers: nil if the address needs no signature.
    private func shown(
        _ image: AttachedPicture, _ record: PictureRecord?, of owner: AccountName, signedFor readers: PictureReaders?
    ) -> ShownPicture {
        let id = image.id
        if image.kind == .pdf { return ShownPicture(image: image, address: FileLabel.path(of: id), kind: .pdf) }
        var signature = ""
        if let secret = state.settings.currentSecret, let readers {
            signature = "?key=\(Self.key(ofPicture: id, of: owner, for: readers, secret))"
        }
        var shown = ShownPicture(image: image, address: "/media/\(id)\(signature)")
        // A later release's kind of file must not be shown as a picture. The record decides among the known kinds.
        if image.kind == .unknown { shown.kind = .unknown }
        // A post may claim to show somebody else's image. Its author must not learn anything about that image.
        guard let record, record.owner == owner, let files = record.files else { return shown }
        shown.image.width = record.width
        shown.image.height = record.height
        shown.blurhash = files.blurhash
        shown.focus = files.focus
        shown.isAnimated = files.isAnimated
        if let recording = files.recording {
            shown.kind = recording.kind
            shown.milliseconds = recording.milliseconds
        }
        shown.small = files.small.map {
            .init(address: "/media/\(id)/small\(signature)", width: $0.width, height: $0.height)
        }
        return shown
    }

    /// The readers for whom an image's address was made.
    package enum PictureReaders: String {
        case owner = "picture"
        /// The readers of a post that shows the image.
        case readers = "posted"
        case moderators = "reported"
    }

    /// The image of a reported post, if the signature was made for moderators.
    package func reportedPicture(_ image: TupleID, key: String) -> PictureRecord? {
        guard let record = state.media.reportedCopy(of: image), let secret = state.settings.currentSecret else {
            return nil
        }
        let right = Self.key(ofPicture: image, of: record.owner, for: .moderators, secret)
        return ConstantTime.areEqual(key.utf8, right.utf8) ? record : nil
    }

    /// The signature for the address of an image. It covers the owner's name: a post by somebody else may claim to show the image.
    package static func key(
        ofPicture image: TupleID, of owner: AccountName, for readers: PictureReaders, _ secret: [UInt8]
    ) -> String {
        let text = "\(readers.rawValue):\(image):\(owner)"
        let code = SHA256.authenticationCode(of: Array(text.utf8), key: secret)
        return Base64URL.encode(code.prefix(12))
    }
}
