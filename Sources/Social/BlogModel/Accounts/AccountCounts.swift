import TupleSpace

/// The numbers that a profile shows to everybody.
package struct AccountCounts: Equatable, Sendable {
    package var posts = 0
    package var following = 0
    package var followers = 0
    package var lastPost: TupleID?

    package init(posts: Int = 0, following: Int = 0, followers: Int = 0, lastPost: TupleID? = nil) {
        self.posts = posts
        self.following = following
        self.followers = followers
        self.lastPost = lastPost
    }
}
