import TupleSpace

/// The posts of one list that a user has seen. Neighbours form a run, so its size depends only on how often the user skips posts.
package struct SeenPosts: Equatable, Sendable {
    /// The ids above `after`, up to and including `last`.
    struct Run: Equatable, Sendable {
        var after: TupleID
        var last: TupleID
    }

    /// Beyond so many runs, the posts between the oldest ones count as seen.
    package static let runLimit = 64

    /// No post up to this one is unread.
    package private(set) var floor: TupleID
    /// Ascending, with a gap between any two.
    private(set) var runs: [Run] = []

    package init(upTo floor: TupleID) { self.floor = floor }

    package var newest: TupleID { runs.last?.last ?? floor }

    package func contains(_ post: TupleID) -> Bool { post <= floor || isInRun(post) }

    package func isInRun(_ post: TupleID) -> Bool { runs.last { $0.after < post }.map { post <= $0.last } ?? false }

    /// Gives the exclusive bounds of the unseen parts, newest first, while `body` returns true.
    package func forEachGap(_ body: (_ above: TupleID, _ below: TupleID) -> Bool) {
        var below = TupleID.max
        for run in runs.reversed() {
            guard body(run.last, below) else { return }
            below = run.after.next
        }
        _ = body(floor, below)
    }

    /// - Parameters:
    ///   - list: a part of the list without gaps, newest first.
    ///   - end: the list has no other post between this id and that part.
    ///   - isNews: false for posts that cannot be unread, and so do not end a run.
    package mutating func add(
        _ posts: Set<TupleID>, in list: [TupleID], above end: TupleID, isNews: (TupleID) -> Bool
    ) {
        var (found, isRunning) = ([Run](), false)
        for (post, older) in zip(list, list.dropFirst() + [end]) {
            isRunning = posts.contains(post) || contains(post) || isRunning && !isNews(post)
            if isRunning { found.append(Run(after: older, last: post)) }
        }
        add(found)
    }

    package mutating func addAll(upTo last: TupleID) { add([Run(after: floor, last: last)]) }

    package mutating func formUnion(_ other: SeenPosts) {
        floor = max(floor, other.floor)
        add(other.runs)
    }

    /// Lets the floor take in a run that begins at it.
    package mutating func raiseFloor() {
        if runs.first?.after == floor { floor = runs.removeFirst().last }
    }

    mutating func add(_ more: [Run]) {
        var joined: [Run] = []
        for run in (runs + more).sorted(by: { $0.after < $1.after }) where run.last > max(floor, run.after) {
            if let previous = joined.last, run.after <= previous.last {
                joined[joined.count - 1].last = max(previous.last, run.last)
            } else {
                joined.append(Run(after: max(floor, run.after), last: run.last))
            }
        }
        runs = joined.suffix(Self.runLimit)
        if let oldest = joined.first { runs[0].after = oldest.after }
    }
}
