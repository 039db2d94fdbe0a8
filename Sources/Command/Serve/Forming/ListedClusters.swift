import ClusterStatus
import Raft

/// The cluster of each other listed server, by its last answer. A silent server keeps its data, so its last answer still holds.
struct ListedClusters {
    /// A recovery or a restore continues the log at 256 times the milliseconds since 1970, which is far above this index. No other log gets here.
    private static let firstRecoveredIndex = LogIndex(1 << 44)

    var own: ClusterStatus
    /// The number of listed servers, including this one.
    let count: Int
    var byName: [String: ClusterStatus] = [:]

    mutating func note(_ answers: [String: RollCall.Answer]) {
        for (name, answer) in answers {
            switch answer {
            case .running(let status): byName[name] = status
            case .empty: byName[name] = nil
            case .silent, .otherKey: break
            }
        }
    }

    var foreign: [(name: String, status: ClusterStatus)] {
        byName.filter { $0.value.id != own.id }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// A listed server with a newer history of the site. One that shares no member with this cluster may be a stray, and overrules no majority.
    var successor: String? {
        foreign.first { Self.isNewer($0.status, than: own) && (sharesMember(with: $0.status) || !hasMajority) }?.name
    }

    var isReady: Bool { successor == nil && (hasMajority || succeedsAll) }

    private var hasMajority: Bool { 1 + byName.values.count { $0.id == own.id } > count / 2 }

    private var succeedsAll: Bool {
        foreign.allSatisfy { Self.isNewer(own, than: $0.status) && sharesMember(with: $0.status) }
    }

    /// A recovered server keeps its random id.
    private func sharesMember(with other: ClusterStatus) -> Bool {
        !Set(own.members.map(\.id)).isDisjoint(with: other.members.map(\.id))
    }

    private static func isNewer(_ one: ClusterStatus, than other: ClusterStatus) -> Bool {
        func end(_ status: ClusterStatus) -> LogIndex { status.members.compactMap(\.lastIndex).max() ?? .zero }
        return end(one) > max(end(other), firstRecoveredIndex)
    }

    func warning(list: String) -> String? {
        guard !foreign.isEmpty else { return nil }
        let others = foreign.map { "server \($0.name) of \(list) belongs to cluster \($0.status.id)" }
        let clusters = "\(others.joined(separator: ", ")), and this one to \(own.id)"
        if let successor {
            return
                "\(clusters). Server \(successor) has the newer history, from a recovery or a restore, so this one does not serve: stop it, move its data directory aside, and start it again"
        }
        if succeedsAll {
            return
                "\(clusters), which has the newer history: stop the servers of the former cluster, move their data directories aside, and start them again"
        }
        return
            "\(clusters), so they serve different sites: stop the servers of the unwanted cluster, and empty their data directories"
    }
}
