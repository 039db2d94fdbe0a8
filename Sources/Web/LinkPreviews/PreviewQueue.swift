import Microblog

/// The previews that this server makes, or watches another server make. It leaves out any others.
struct PreviewQueue: Sendable {
    private static let limit = 1_000
    /// The maximum for the links of one person, in an hour.
    private static let limitForOne = 100
    private static let hour = Duration.seconds(3_600)

    private var links: Set<PreviewedLink> = []
    private var people: [AccountName: (begin: ContinuousClock.Instant, count: Int)] = [:]

    /// - Returns: false if there are too many, or the preview is being made already.
    mutating func begin(_ link: PreviewedLink, of name: AccountName, at now: ContinuousClock.Instant) -> Bool {
        guard links.count < Self.limit, !links.contains(link) else { return false }
        people = people.filter { $0.value.begin + Self.hour > now }
        let (begin, count) = people[name] ?? (now, 0)
        guard count < Self.limitForOne else { return false }
        people[name] = (begin, count + 1)
        links.insert(link)
        return true
    }

    mutating func end(_ link: PreviewedLink) { links.remove(link) }
}
