import TupleJSON

/// All deliveries to the mock, and those among them that the site should not have made.
struct DeliveryLedger {
    /// The actions and the deliveries, in their order.
    var story: [String] = []
    private(set) var needless: [String] = []
    /// Whether the mock has got an activity that it will never take.
    private(set) var hasHopeless = false
    /// When any other activity came last, in milliseconds since 1970.
    private(set) var lastHopeful: UInt64 = 0
    /// The inboxes that have accepted each activity, by its id.
    private var accepted: [String: Set<String>] = [:]

    private static let bystanders = Set(InstanceMock.bystanders.map { "b.example/users/\($0)/inbox" })

    /// - Parameter inbox: the host and the path.
    mutating func note(_ activity: JSON, to inbox: String, status: Int, at now: UInt64) {
        let id = activity.value(at: "id")
        story.append("    \(now) \(status) \(inbox) \(activity.value(at: "type")) \(id)")
        if status == 500 { hasHopeless = true } else { lastHopeful = now }
        let earlier = accepted[id] ?? []
        if earlier.contains(inbox) {
            needless.append("\(inbox) got \(id) again")
        } else if Self.bystanders.contains(inbox), !earlier.isDisjoint(with: Self.bystanders) {
            needless.append("\(id) went to several actors whom it does not concern")
        }
        if status == 202 { accepted[id, default: []].insert(inbox) }
    }

    func hasAccepted(_ id: String, at inbox: String) -> Bool { accepted[id]?.contains(inbox) == true }

    /// A restored site cannot know which deliveries succeeded after its backup.
    mutating func allowRepetitions() { accepted = [:] }
}
