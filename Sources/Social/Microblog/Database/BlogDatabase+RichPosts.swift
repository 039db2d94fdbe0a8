import Localization

extension BlogDatabase {
    private static let richPostsLevel: UInt32 = 9

    /// Whether all servers know Markdown, rules for replies, emoji, relays, and the outbox entries of votes, quotes and pins. Older ones would drop
    /// them.
    package var knowsRichPosts: Bool { featureLevel() >= Self.richPostsLevel }

    func requireRichPosts() throws(BlogError) {
        guard knowsRichPosts else {
            throw BlogError(.notReady, "This works once all servers of this site have been updated.")
        }
    }
}
