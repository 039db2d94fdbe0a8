import ByteCoding
import Raft

extension ClusterStatus {
    /// Shares out work among the servers: the number of servers that come before this one for a task with this number. Each number has a different
    /// order, and servers that do not answer come last. Two servers may see different orders, so this decides only who looks first.
    package func place(for number: UInt64) -> Int {
        guard let own else { return 0 }
        func rank(_ member: MemberStatus) -> UInt64 {
            var generator = SplitMix(seed: number ^ member.id.rawValue)
            return generator.next()
        }
        return members.count { $0.isReachable && $0.id != own.id && rank($0) < rank(own) }
    }
}
