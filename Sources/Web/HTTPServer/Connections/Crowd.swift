/// A set of connections, of which one may have to end. Every operation takes the same short time, so that a flood of connections does not make the
/// server search through thousands for each new one.
struct Crowd {
    private var members: ContiguousArray<OpenConnection> = []
    private var places: [ObjectIdentifier: Int] = [:]
    /// The number of connections to compare. In a larger crowd, this many random ones are compared.
    private static let sample = 64

    var count: Int { members.count }

    subscript(_ id: ObjectIdentifier) -> OpenConnection? { places[id].map { members[$0] } }

    mutating func add(_ connection: OpenConnection) {
        guard places[connection.id] == nil else { return }
        places[connection.id] = members.count
        members.append(connection)
    }

    mutating func remove(_ connection: OpenConnection) {
        guard let place = places.removeValue(forKey: connection.id), let last = members.popLast(), last !== connection
        else { return }
        members[place] = last
        places[last.id] = place
    }

    /// All connections of a small crowd, or some random ones.
    var candidates: ContiguousArray<OpenConnection> {
        count <= Self.sample ? members : ContiguousArray((0..<Self.sample).compactMap { _ in members.randomElement() })
    }

    /// The connection whose end does the least harm; nil if none may end.
    func leastMissed(but one: OpenConnection? = nil, at now: ConnectionTime) -> OpenConnection? {
        candidates.lazy.filter { $0 !== one }.compactMap { member in
            member.phase.dispensability(at: now).map { (member, $0) }
        }
        .min { $0.1 < $1.1 }?.0
    }
}
