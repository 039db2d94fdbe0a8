import ClusterStatus
import Foundation
import Glibc
import Microblog
import Raft
import StarlingThreads

/// Finds out whether the site's last backup still exists.
///
/// Only the backup's keeper can tell, because each machine may have its own folder under the same path. If the keeper is not a member any more, any
/// server that finds the backup becomes its keeper. If a server does not find it then, the backup counts as gone.
struct BackupSearch {
    let location: any BackupLocation
    let status: ClusterStatus
    /// When this cluster began with the data of another one; `epoch` if it did not.
    let restored: WallTime

    /// This server as the keeper of a backup in its own folder or bucket; nil while it is not a member.
    func keeper() async -> Backup.Keeper? {
        guard let own = status.own else { return nil }
        let mountPoint = await (location as? BackupFolder)?.mountPoint()
        return Backup.Keeper(member: "\(own.id)", place: "\(location)", mountPoint: mountPoint)
    }

    func find(_ last: Backup) async throws -> BackupFinding {
        guard let own = status.own, mustLook(for: last, own) else { return .unchanged }
        let isKeeper = last.keeper?.member == "\(own.id)"
        var found = last
        found.file = try await movedFile(of: last) ?? last.file
        if last.keeper.map({ $0.place != nil }) ?? (name(of: found) != nil) {
            // A restore finds no backups in a folder or bucket that the settings no longer name.
            guard let name = name(of: found), try await location.has(name) else { return .gone }
            guard !isKeeper || found != last else { return .unchanged }
            found.keeper = await keeper()
        } else {
            guard isKeeper || last.machine == ServerBackups.machine else { return .gone }
            let exists = await blocking { Self.exists(last.file) }
            // A new machine may have the name of the former one.
            guard exists ?? (isKeeper || !hasLostKeeper(last)) else { return .gone }
            found.keeper = Backup.Keeper(member: "\(own.id)")
            found.keeper?.canCheck = exists != nil
        }
        found.machine = ServerBackups.machine
        return found == last ? .unchanged : .kept(found)
    }

    /// The backup's new path, if it has moved to this server's folder or bucket. Only the names that servers give are unique enough.
    private func movedFile(of last: Backup) async throws -> String? {
        let file = UserDirectories.name(last.file)
        guard name(of: last) == nil, last.keeper == nil || last.keeper?.place != nil,
            SavedBackup.time(ofName: file) != nil, try await location.has(file)
        else { return nil }
        return "\(location)/\(file)"
    }

    private func mustLook(for last: Backup, _ own: MemberStatus) -> Bool {
        let isInSharedBucket = location is BackupBucket && name(of: last) != nil
        if let keeper = status.members.first(where: { "\($0.id)" == last.keeper?.member }) {
            return keeper.id == own.id || isInSharedBucket && !keeper.isReachable
        }
        return hasLostKeeper(last) || isInSharedBucket || last.machine == ServerBackups.machine
    }

    /// Whether a backup that no member keeps belonged to a removed server, or to the cluster before a restore.
    private func hasLostKeeper(_ last: Backup) -> Bool { last.keeper != nil || last.time < restored }

    /// The backup's name in this server's folder or bucket; nil if its path is elsewhere.
    private func name(of backup: Backup) -> String? {
        let prefix = "\(location)/"
        return backup.file.hasPrefix(prefix) ? String(backup.file.dropFirst(prefix.count)) : nil
    }

    /// Whether a file that an operator saved exists; nil if this server cannot know. Under systemd, it sees neither homes nor the machine's `/tmp`.
    private static func exists(_ file: String) -> Bool? {
        if ["/tmp/", "/var/tmp/"].contains(where: file.hasPrefix),
            SystemFile.text("/proc/self/mountinfo").contains("/systemd-private-")
        {
            return nil
        }
        return try? BackupFolder.exists(file)
    }
}
