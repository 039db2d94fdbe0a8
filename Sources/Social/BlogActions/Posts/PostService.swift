import BlogMedia
import BlogModel
import BlogStore
import BlogTimelines

/// Writes, schedules, edits, deletes, likes, boosts and bookmarks posts, and votes in their polls.
package final class PostService: BlogService {
    package let database: BlogDatabase
    let pictures: PictureService
    package let timelines: TimelineService
    let federation: FederationService
    /// How long somebody can undo the deletion of a post.
    let undoWindow: TimeSpan

    package init(
        database: BlogDatabase, pictures: PictureService, timelines: TimelineService, federation: FederationService,
        undoWindow: TimeSpan
    ) {
        self.database = database
        self.pictures = pictures
        self.timelines = timelines
        self.federation = federation
        self.undoWindow = undoWindow
    }
}
