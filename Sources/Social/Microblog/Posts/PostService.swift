/// Writes, schedules, edits, deletes, likes, boosts and bookmarks posts, and votes in their polls.
package struct PostService: BlogService {
    let database: BlogDatabase
    let pictures: PictureService
    let timelines: TimelineService
    let federation: FederationService
    /// How long somebody can undo the deletion of a post.
    let undoMilliseconds: UInt64
}
