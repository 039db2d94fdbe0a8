import BlogModel

/// Collects the posts of one list within `ResponseLimits`.
struct BoundedPosts {
    private(set) var statuses: [Status] = []
    private(set) var leftOutAuthors: Set<AccountName> = []
    private let limit: Int
    private var bytes = 0
    private var longBytes = 0
    private var bytesByAuthor: [AccountName: Int] = [:]

    /// - Parameter limit: `.max` for a page, which must have all its posts.
    init(limit: Int) { self.limit = limit }

    func hasRoom(for author: AccountName) -> Bool {
        bytes <= limit && bytesByAuthor[author, default: 0] <= limit / 4 * 3
    }

    /// - Parameter size: the post's `renderedBytes`.
    mutating func add(_ status: Status, bytes size: Int) {
        guard hasRoom(for: status.account.name) else {
            leftOutAuthors.insert(status.account.name)
            return
        }
        var (status, size) = (status, size)
        if size > ResponseLimits.shortPostBytes {
            longBytes += size
            if longBytes > ResponseLimits.longPostsBytes {
                status = status.changed { $0.shorten() }
                size = status.renderedBytes
            }
        }
        bytes += size
        if limit != .max { bytesByAuthor[status.account.name, default: 0] += size }
        statuses.append(status)
    }
}
