/// How users arrange other people and topics for themselves: follows, mutes, blocks, lists and notes.
package struct RelationshipService: BlogService {
    let database: BlogDatabase
    let timelines: TimelineService
}
