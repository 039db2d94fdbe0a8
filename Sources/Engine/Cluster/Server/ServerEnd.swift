import Raft

/// Why a server asks its process to stop it.
package enum ServerEnd: Sendable {
    /// It is no longer a member, and must stop for good. The index is that of its removal, if the server has it.
    case removed(at: LogIndex?)
    /// It must start again, for this reason.
    case restart(String)
}
