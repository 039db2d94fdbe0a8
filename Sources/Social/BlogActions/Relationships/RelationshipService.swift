import BlogStore
import BlogTimelines

/// How users arrange other people and topics for themselves: follows, mutes, blocks, lists and notes.
package struct RelationshipService: BlogService {
    package let database: BlogDatabase
    let timelines: TimelineService

    package init(database: BlogDatabase, timelines: TimelineService) {
        self.database = database
        self.timelines = timelines
    }
}
