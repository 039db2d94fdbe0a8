import BlogIndexing
import BlogModel
import BlogStore

/// The activity of one week, which begins on Monday, UTC.
package struct WeeklyActivity: Equatable, Sendable {
    package var start: WallTime
    /// Posts that everybody may read.
    package var posts = 0
    /// People who posted.
    package var people = 0
    package var newAccounts = 0
}

extension SiteService {
    /// The latest weeks as outsiders may know them, the current one first.
    package func activity(weeks: Int = 12, now: WallTime) -> [WeeklyActivity] {
        let (today, week) = (max(now.dayNumber, 7), TimeSpan.days(7))
        // 1970 began on a Thursday.
        let monday = today - (today + 3) % 7
        let starts = (0..<UInt64(weeks)).prefix { $0 * 7 <= monday }.map { WallTime(dayNumber: monday - $0 * 7) }
        // Read the index once for each week, so that other readers get their turn in between.
        return starts.map { start in
            // The ids just outside the week, at both ends.
            let first = max(clock.firstID(at: start), .zero.next).previous
            let next = clock.firstID(at: start + week)
            return index.read { state in
                var activity = WeeklyActivity(start: start)
                var authors: Set<AccountName> = []
                let isLimited = state.outsiders.include(nil)
                state.everything.forEach(above: first, below: next, newestFirst: false) { post in
                    activity.posts += 1
                    if isLimited, let author = state.author(ofPost: post) { authors.insert(author) }
                    return true
                }
                activity.people = authors.count
                for person in isLimited ? [] : state.people.all
                where person.posts.newest ?? .zero > first && state.isLocalUser(person) {
                    person.posts.forEach(above: first, below: next, newestFirst: false) { _ in
                        activity.people += 1
                        return false
                    }
                }
                activity.newAccounts = state.accounts.all.count {
                    (start..<start + week).contains(clock.time(of: $0.id)) && !state.outsiders.hide($0.name, from: nil)
                }
                return activity
            }
        }
    }

    /// The public statistics. A closed site reports zeros.
    package var publishedCounts: (accounts: Int, posts: Int, active: Int) {
        switch AccessService(database: database).current {
        case .open: counts(now: clock.now)
        case .members: index.read { $0.outsiders.siteCounts(activeAbove: clock.firstID(at: clock.now - .days(30))) }
        case .closed: (0, 0, 0)
        }
    }

    /// The numbers of accounts, of posts that everybody may read, and of people who posted within the last 30 days.
    package func counts(now: WallTime) -> (accounts: Int, posts: Int, active: Int) {
        let monthAgo = clock.firstID(at: now - .days(30))
        return index.read { state in
            (
                state.accounts.count,
                state.people.all.reduce(0) { state.isLocalUser($1) ? $0 + $1.posts.count - $1.closedPosts : $0 },
                state.people.all.count { ($0.posts.newest ?? .zero) > monthAgo && state.isLocalUser($0) }
            )
        }
    }
}
