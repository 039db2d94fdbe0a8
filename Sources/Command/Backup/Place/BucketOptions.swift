import CommandArguments
import Foundation
import InputFiles
import OutgoingHTTP

/// The options of commands that read backups from a folder or a bucket.
struct BucketOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "A file with the bucket's access key, as ID:SECRET. (STARLING_OBJECT_STORE_KEY_FILE)", valueName: "file"))
    var objectStoreKeyFile: String?
    @Option(help: ArgumentHelp("The bucket's region. (STARLING_OBJECT_STORE_REGION)", valueName: "name"))
    var objectStoreRegion: String?
    @Option(help: Settings.configHelp)
    var config: String?

    /// - Parameter named: the path or address of a place, or of one backup in it.
    func place(_ named: String) throws -> (place: BackupPlace, backup: String?) {
        let name = BackupPlace.serverBackup(ofFile: UserDirectories.name(named))
        if named.hasPrefix("https://") || named.hasPrefix("http://") {
            let address = name == nil ? named : String(named[..<(named.lastIndex(of: "/") ?? named.endIndex)])
            let flags: [Setting: String?] = [
                .backupStore: address, .objectStoreKeyFile: objectStoreKeyFile, .objectStoreRegion: objectStoreRegion,
            ]
            let settings = try Settings(flags: flags, config: config).without(.backups)
            OutgoingProxy.ofProcess = try ServePlan.outgoingProxy(settings)
            do throws(CLIError) { return (try ServePlan.backups(settings, "").place, name) } catch {
                // The address came as an argument.
                throw CLIError(error.exitCode, String(error.text.trimmingPrefix("--backup-store: ")))
            }
        }
        let path = UserDirectories.expanded(named)
        var isFolder: ObjCBool = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder), isFolder.boolValue else {
            // The backups in a bucket of an earlier release have no file of their own name.
            if name == nil || access(path + ".0000", F_OK) != 0 { try InputFile.check(path) }
            return (BackupPlace(folder: UserDirectories.parent(path)), name ?? UserDirectories.name(path))
        }
        guard try !OptionalFile.exists(path + "/identity") else {
            throw CLIError(.wrongUsage, "\(named) is a server's data directory: name the folder with its backups")
        }
        return (BackupPlace(folder: path), nil)
    }
}
