import InputFiles
import Microblog
import StarlingThreads
import TupleFiles
import TupleSpace
import WriteAheadLog

/// A surviving data directory of the cluster whose backup is restored. It is only read, and its server may be running.
struct FormerDirectory {
    private let path: String

    init(_ path: String) throws {
        self.path = path
        guard try OptionalFile.exists(path + "/identity") || latestState() != nil else {
            throw CLIError(.notFound, "\(path) is no server's data directory: restore without --former")
        }
    }

    /// The file that servers write while their cluster has servers of earlier releases.
    func latestState() throws -> [UInt8]? { try OptionalFile.contents(RestoreService.latestStateFile(inData: path)) }

    /// The state at the end of its log; nil if that cannot be read completely, or is of another history.
    func state(of history: SiteHistory?, scratch: String, warn: (String) -> Void) async throws -> StateMachine? {
        guard try OptionalFile.exists(path + "/identity") else { return nil }
        do {
            return try await blocking { [path] () throws in
                try PosixFileSystem().createDirectory(scratch)
                let directory = try DamagedDirectory(path, mayBeInUse: true)
                let log = try SalvagedLog.read(directory, scratch: scratch)
                let state = try Salvage(damaged: directory, log: log, scratch: scratch, keepsOutdated: false)
                    .readState()
                // The restore would take the lost posts for deleted ones.
                guard state.losses.count == 0 else { throw CLIError(.failed, "its tuple file is damaged or in use") }
                guard SalvagedSite(state.machine).history(in: "\(log.identity.cluster)") == history else {
                    throw CLIError(.failed, "it is of another site, or a restore lies between it and the backup")
                }
                return state.machine
            }
        } catch {
            warn("the restore does not use the log in \(path): \(error)")
            return nil
        }
    }
}
