import BlogModel
import Federation
import TupleSpace

/// Decides who may see which image, at each request. `PictureKeys` tells who asks if the request has no cookie and no token.
package struct PictureAccess {
    let state: BlogIndex.State

    /// Whether a reader may see an image: it is on the owner's profile, or in a post by the owner that the reader may see.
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
        // An author could otherwise make each request slow, by thousands of posts with one image.
        return state.picturedPosts.hasPost(showing: image, by: owner, amongOldest: StatusPage.lookedAt) {
            state.author(ofPost: $0) == owner && access.allows($0)
        }
    }

    /// Whether visitors may see an image.
    package func isPublic(picture image: TupleID, of owner: AccountName) -> Bool {
        if owner == PictureRecord.emojiOwner { return true }
        return isOnProfile(picture: image, of: owner) && hasPublicProfile(owner)
            || isInPost(image, of: owner, readableBy: nil)
    }

    /// Whether everybody may see the person's avatar and header. Other instances fetch them without a signature.
    package func hasPublicProfile(_ name: AccountName) -> Bool {
        state.members.access != .closed && state.outsiders.isKnownRemotely(name)
    }

    package func isOnProfile(picture image: TupleID, of owner: AccountName) -> Bool {
        guard let account = state.accounts[owner.key], account.name == owner else { return false }
        return [account.shownProfile.avatar, account.shownProfile.header].contains(image)
    }

    /// Whether any post by the owner shows the image, whoever may read that post.
    package func isPosted(picture image: TupleID, of owner: AccountName) -> Bool {
        state.picturedPosts.hasPost(showing: image, by: owner) { state.author(ofPost: $0) == owner }
    }

    /// The user's posts that show pictures.
    package func picturedPosts(by name: AccountName) -> Set<TupleID> {
        var posts: Set<TupleID> = []
        state.picturedPosts.forEach(showing: TupleID.zero...TupleID.max, by: name) { post in
            if state.author(ofPost: post) == name { posts.insert(post) }
            return true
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

    /// The posts by the owner that show the image.
    package func posts(showing image: TupleID, of owner: AccountName) -> [TupleID] {
        state.picturedPosts.posts(showing: image, by: owner).filter { state.author(ofPost: $0) == owner }
    }

    /// The copy that a report keeps of an image.
    package func reportedCopy(of image: TupleID) -> PictureRecord? { state.media.reportedCopy(of: image) }

    /// An image with its address, for a reader who may see it.
    package func shown(
        _ image: AttachedPicture, _ record: PictureRecord? = nil, of owner: AccountName, for reader: AccountName?
    ) -> ShownPicture {
        let record = record ?? state.media[image.id]
        guard !isPublic(picture: image.id, of: owner) else { return shown(image, record, of: owner, signedFor: nil) }
        return shown(private: image, record, of: owner, formerlyFor: reader == owner ? .owner : .readers)
    }

    /// An image of a reported post with its address, for a moderator.
    func shown(_ image: AttachedPicture, inReportedPostOf owner: AccountName) -> ShownPicture {
        // A picture that was not kept can be seen until its post is deleted.
        guard let record = state.media.reportedCopy(of: image.id) else { return shown(image, of: owner, for: nil) }
        return shown(private: image, record, of: owner, formerlyFor: .moderators)
    }

    /// An image with its address, for the other instances that get its post.
    package func sent(_ image: AttachedPicture, of owner: AccountName) -> ShownPicture {
        let isForAll = isPublic(picture: image.id, of: owner)
        return shown(image, state.media[image.id], of: owner, signedFor: isForAll ? nil : .readers)
    }

    /// The picture of a link's preview. Without its signature, guesses would reveal to which pages private posts link.
    func shown(preview image: AttachedPicture) -> ShownPicture {
        shown(image, state.media[image.id], of: PreviewCard.owner, signedFor: .owner)
    }

    /// The address of an avatar or header that is not public, for an app.
    /// - Parameter session: nil for somebody who is not signed in.
    package func address(ofClosedProfilePicture id: TupleID, of owner: AccountName, for session: SessionRecord?)
        -> String
    {
        let keys = state.pictureKeys
        guard state.offers(.picturesForReaders) else {
            return "/media/\(id)" + keys.query(for: id, of: owner, for: .readers)
        }
        return "/media/\(id)" + (session.map { keys.query(for: id, of: $0) } ?? "")
    }

    /// - Parameter bearer: the signature that servers of the previous release need.
    private func shown(
        private image: AttachedPicture, _ record: PictureRecord?, of owner: AccountName,
        formerlyFor bearer: PictureKeys.Bearer
    ) -> ShownPicture {
        guard state.offers(.picturesForReaders) else { return shown(image, record, of: owner, signedFor: bearer) }
        var shown = shown(image, record, of: owner, signedFor: nil)
        shown.needsReader = image.kind != .pdf
        return shown
    }

    /// - Parameter bearer: nil for an address without a signature.
    private func shown(
        _ image: AttachedPicture, _ record: PictureRecord?, of owner: AccountName, signedFor bearer: PictureKeys.Bearer?
    ) -> ShownPicture {
        let id = image.id
        if image.kind == .pdf { return ShownPicture(image: image, address: FileLabel.path(of: id), kind: .pdf) }
        let signature = bearer.map { state.pictureKeys.query(for: id, of: owner, for: $0) } ?? ""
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
}
