import BlogStore

/// Posts as a reader sees them: timelines, threads, conversations, search and suggestions.
package struct TimelineService: BlogService {
    package let database: BlogDatabase
    package let words: SearchIndex
    let turns: ReadingTurns
    let knownFilters = KnownFilters()

    package init(database: BlogDatabase, words: SearchIndex, turns: ReadingTurns) {
        self.database = database
        self.words = words
        self.turns = turns
    }
}
