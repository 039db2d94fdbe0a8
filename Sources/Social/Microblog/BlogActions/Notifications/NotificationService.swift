/// Notifications, and what streams and push messages need to know about changes.
package struct NotificationService: BlogService {
    let database: BlogDatabase
    let timelines: TimelineService
    let moderation: ModerationService
}
