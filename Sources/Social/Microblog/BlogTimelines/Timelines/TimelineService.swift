/// Posts as a reader sees them: timelines, threads, conversations, search and suggestions.
package struct TimelineService: BlogService {
    let database: BlogDatabase
    let words: SearchIndex
    let turns: ReadingTurns
    let knownFilters = KnownFilters()
}
