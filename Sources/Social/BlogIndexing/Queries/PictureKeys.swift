import Base64Coding
import BlogModel
import Sodium
import TupleSpace

/// The signatures at the end of pictures' addresses. An image's id alone is no secret: it contains the time of the upload.
///
/// Browsers send their cookie, and need none. Apps send no token for pictures, so their signature names their session, and gives only
/// the right that this session has at each request. Only requesters without a session get a signature that anybody can use.
package struct PictureKeys {
    /// The readers of a signature that names no session. The raw values are signed.
    enum Bearer: String {
        /// The image's owner, or the readers of a link's preview.
        case owner = "picture"
        /// The readers of a post that shows the image.
        case readers = "posted"
        case moderators = "reported"
    }

    let state: BlogIndex.State

    /// The end of the address for an app. Empty if the site has no secret yet.
    package func query(for image: TupleID, of session: SessionRecord) -> String {
        signature(of: image, for: session.digest).map { "?key=\(session.id).\($0)" } ?? ""
    }

    /// The session for which a signature was made, unless it has ended.
    package func session(namedBy key: String, of image: TupleID) -> TokenDigest? {
        let id = key.prefix { $0 != "." }
        guard let digest = TupleID(String(id)).flatMap(state.accounts.digest(ofSession:)),
            let right = signature(of: image, for: digest),
            ConstantTime.areEqual(key.utf8, "\(id).\(right)".utf8)
        else { return nil }
        return digest
    }

    /// Whether a signature lets anybody see the image now.
    package func admits(_ key: String, to image: TupleID, of owner: AccountName) -> Bool {
        bearers(of: image, of: owner).contains { isRight(key, of: image, of: owner, for: $0) }
    }

    /// The same for the copy in a report.
    package func admits(_ key: String, toReported image: TupleID, of owner: AccountName) -> Bool {
        !state.offers(.picturesForReaders) && isRight(key, of: image, of: owner, for: .moderators)
    }

    /// The signature covers the owner's name, because a post by somebody else may claim to show the image.
    func query(for image: TupleID, of owner: AccountName, for bearer: Bearer) -> String {
        sign("\(bearer.rawValue):\(image):\(owner)").map { "?key=\($0)" } ?? ""
    }

    private func isRight(_ key: String, of image: TupleID, of owner: AccountName, for bearer: Bearer) -> Bool {
        ConstantTime.areEqual("?key=\(key)".utf8, query(for: image, of: owner, for: bearer).utf8)
    }

    private func bearers(of image: TupleID, of owner: AccountName) -> [Bearer] {
        guard owner != PreviewCard.owner else { return [.owner] }
        let access = state.pictureAccess
        guard state.offers(.picturesForReaders) else {
            let isShown = access.isPosted(picture: image, of: owner) || access.isOnProfile(picture: image, of: owner)
            return isShown ? [.owner, .readers] : [.owner]
        }
        // Other instances fetch the pictures of the posts that they get, and have no session.
        guard state.federation.setting != nil, state.members.access != .closed else { return [] }
        let wasSent = state.picturedPosts.hasPost(showing: image, by: owner) {
            state.author(ofPost: $0) == owner && state.federatedPosts.isSent($0)
        }
        return wasSent ? [.readers] : []
    }

    private func signature(of image: TupleID, for session: TokenDigest) -> String? {
        sign("session:\(image):\(session)")
    }

    private func sign(_ text: String) -> String? {
        state.settings.currentSecret.map {
            Base64URL.encode(SHA256.authenticationCode(of: Array(text.utf8), key: $0).prefix(12))
        }
    }
}
