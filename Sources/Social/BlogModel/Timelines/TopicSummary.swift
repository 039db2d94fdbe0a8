package struct TopicSummary: Equatable, Sendable {
    package var name: String
    package var posts = 0
    /// Since midnight, UTC.
    package var postsToday = 0
    package var peopleToday = 0

    package init(name: String) { self.name = name }
}
