/// The requests of one browser that wait for remote files.
///
/// Without HTTP/2, a browser has six connections. If waiting requests may hold them all, one request after another is
/// redirected to itself. The browser queues it again, and first gives the free connection to any click.
struct BrowserQueue {
    /// Browsers follow at least 16 redirects.
    static let redirectLimit = 16
    /// Fewer requests leave two connections, for live updates and for clicks. Many more show that the browser has HTTP/2.
    private static let crowd = 5...12

    /// The oldest request is the first.
    private var requests: [(id: Int, redirects: Int)] = []
    private var lastID = 0
    private var crowdedSince: ContinuousClock.Instant?

    var isEmpty: Bool { requests.isEmpty }

    /// - Parameter redirects: how often the request has been redirected.
    /// - Returns: the request's id.
    mutating func add(redirects: Int, at now: ContinuousClock.Instant) -> Int {
        lastID += 1
        requests.append((lastID, redirects))
        if requests.count == Self.crowd.lowerBound { crowdedSince = now }
        return lastID
    }

    mutating func remove(_ id: Int, at now: ContinuousClock.Instant) {
        requests.removeAll { $0.id == id }
        crowdedSince = now
    }

    /// Whether this request must free its connection now.
    func mustYield(_ id: Int, at now: ContinuousClock.Instant) -> Bool {
        guard Self.crowd.contains(requests.count), let crowdedSince,
            let next = requests.min(by: { $0.redirects < $1.redirects }), next.id == id
        else { return false }
        // The first rounds are quick, so that all fetches begin and cached pictures pass. Later ones save redirects.
        return now - crowdedSince >= .milliseconds(100 + 55 * next.redirects)
    }
}
