import Raft
import WriteAheadLog

typealias OwnedDirectory = LogDirectory<PosixFileSystem>

extension LogDirectory {
    /// - Precondition: the directory is initialised.
    var node: NodeID {
        guard let identity else { preconditionFailure("the directory has been initialised") }
        return identity.node
    }
}
