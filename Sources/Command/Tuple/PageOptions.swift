import CommandArguments
import TupleSpace

/// The options that select and order the matching tuples.
struct PageOptions: ParsableArguments {
    @Option(help: ArgumentHelp("The maximum number of tuples, 1 to \(Limits.pageTuples).", valueName: "count"))
    var limit = 100
    @Flag(help: "Newest first. Default: oldest first.")
    var newest = false

    var page: Page { Page(limit: limit, order: newest ? .newest : .oldest) }

    func validate() throws {
        try checkRange("--limit", limit, in: 1...Limits.pageTuples)
    }
}
