import BlogStore
import BlogTimelines

/// Notifications, and what streams and push messages need to know about changes.
package struct NotificationService: BlogService {
    package let database: BlogDatabase
    let timelines: TimelineService
    let moderation: ModerationService

    package var groups: GroupNews { GroupNews(database: database) }

    package init(database: BlogDatabase, timelines: TimelineService, moderation: ModerationService) {
        self.database = database
        self.timelines = timelines
        self.moderation = moderation
    }
}
