import HTMLTemplates

/// The page of one post, with its ancestors above it and its replies below.
struct ThreadView: FramedView {
    var frame: Frame
    /// The address of the post that began the thread, if it is not on the page.
    var firstURL: String?
    /// The address of the page with the posts before those in `earlier`.
    var earlierURL: String?
    /// The posts above the parent. They are folded, so that the page's own post is in view at once.
    var earlier: [HTML]
    /// Says how many these are; nil if there are none.
    var earlierLabel: String?
    var parent: HTML?
    var post: HTML
    /// For the author and the owners.
    var waitingMails: String?
    var form: PostFormView?
    /// The address for signing in to reply, or nil if the viewer is signed in or there are no accounts.
    var signIn: String?
    /// The replies as the items of a list.
    var replies: HTML
    /// The address of the page with earlier replies.
    var earlierRepliesURL: String?
    /// The address of the page with the newest replies, or nil on that page.
    var newestURL: String?
    /// The address that reports newer replies.
    var stream: String
    /// The address of this page with the newer replies.
    var renewedURL: String
    /// The address of this page while remote posts are being fetched for it.
    var comingURL: String?
}
