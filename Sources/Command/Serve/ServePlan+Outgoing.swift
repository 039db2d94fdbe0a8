import Blobs
import Cluster
import Foundation
import Glibc
import InputFiles
import Microblog
import ObjectStorage
import OutgoingHTTP
import Raft
import TupleSpace

/// The hosts outside the cluster that the server sends requests to.
extension ServePlan {
    static func outgoingHosts(_ settings: Settings) throws(CLIError) -> [OutgoingHost] {
        var hosts: [OutgoingHost] = []
        for item in (settings[.outgoingHost] ?? "").split(separator: ",") {
            let text = item.trimmingCharacters(in: .whitespaces)
            guard let host = OutgoingHost(text) else {
                throw CLIError(
                    .wrongUsage,
                    "\(settings.origin(of: .outgoingHost)): \"\(text)\" is not a host name with its address, such as push.example=10.0.0.5:443"
                )
            }
            hosts.append(host)
        }
        return hosts
    }

    static func outgoingProxy(_ settings: Settings) throws(CLIError) -> OutgoingProxy? {
        guard let text = settings[.outgoingProxy] else { return nil }
        guard let proxy = OutgoingProxy(text) else {
            // The value may contain a password, so the message does not repeat it.
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .outgoingProxy)): write the proxy as http://HOST:PORT or http://USER:PASSWORD@HOST:PORT. HTTPS and SOCKS proxies are not supported"
            )
        }
        return proxy
    }

    static func heartbeatAddress(_ settings: Settings) throws(CLIError) -> OutgoingURL? {
        guard let text = settings[.heartbeatURL] else { return nil }
        guard let url = OutgoingURL(text) else {
            // The address is a secret, so the message does not repeat it.
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .heartbeatURL)): write a whole address without a password, such as https://checks.example/ping/ID"
            )
        }
        return url
    }

    /// - Returns: a function that makes the server's blob store, or nil if pictures are stored on the servers' disks.
    static func objectStorage(
        _ settings: Settings, _ data: String, of cluster: ClusterID
    ) throws(CLIError) -> (@Sendable (any BlobStore, LocalTupleStore) -> any BlobStore)? {
        guard let bucket = try bucket(settings) else { return nil }
        return { own, store in
            ObjectStorage(
                bucket, of: "\(cluster)", instead: own, directory: data, now: { Int(store.clock.now / 1_000) }
            )
        }
    }

    /// - Parameter setting: the setting with the bucket's URL.
    static func bucket(_ settings: Settings, _ setting: Setting = .objectStore) throws(CLIError) -> Bucket? {
        guard let url = try bucketAddress(settings, setting) else { return nil }
        let key = try objectStoreKey(settings, of: setting)
        var bucket = Bucket(url, region: settings[.objectStoreRegion] ?? "", keyID: key.id, secret: key.secret)
        bucket.setting = setting.key
        return bucket
    }

    static func bucketAddress(_ settings: Settings, _ setting: Setting) throws(CLIError) -> OutgoingURL? {
        guard let text = settings[setting] else { return nil }
        guard let url = OutgoingURL(text), !url.target.contains("?") else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: setting)): \"\(text)\" is not the address of a bucket, such as https://s3.example/bucket"
            )
        }
        return url
    }

    /// - Parameter data: the server's data directory.
    static func backups(_ settings: Settings, _ data: String) throws(CLIError) -> BackupSetting {
        try requireOneBackupLocation(settings)
        if let bucket = try bucket(settings, .backupStore) {
            let environment = [
                Setting.objectStoreKey: "\(bucket.keyID):\(bucket.secret)", .objectStoreRegion: bucket.region,
                .outgoingProxy: settings[.outgoingProxy] ?? "",
            ]
            return BackupSetting(
                place: BackupPlace(BackupBucket(files: BucketFiles(bucket))), isNamed: true, settings: environment)
        }
        let folder = settings[.backups].map(UserDirectories.expanded)
        return BackupSetting(place: BackupPlace(folder: folder ?? data + "/backups"), isNamed: folder != nil)
    }

    static func requireOneBackupLocation(_ settings: Settings) throws(CLIError) {
        guard settings[.backups] != nil, settings[.backupStore] != nil else { return }
        throw CLIError(
            .wrongUsage,
            "backups go to a folder or to a bucket: give either \(settings.sourceName(of: .backups)) or \(settings.sourceName(of: .backupStore))"
        )
    }

    /// The reason why the folder for backups cannot be used; nil if it can, or if the settings name none.
    static func problemWithBackups(_ settings: Settings) -> String? {
        guard var folder = settings[.backups].map(UserDirectories.expanded) else { return nil }
        // The server makes missing folders.
        while !FileManager.default.fileExists(atPath: folder), folder != UserDirectories.parent(folder) {
            folder = UserDirectories.parent(folder)
        }
        guard access(folder, W_OK | X_OK) != 0 else { return nil }
        let reason = String(cString: strerror(errno))
        return
            "\(settings.origin(of: .backups)): there will be no backups, because \(folder) cannot be written to: \(reason)"
    }

    private static func objectStoreKey(
        _ settings: Settings, of store: Setting
    ) throws(CLIError) -> (id: String, secret: String) {
        let isInFile = settings.rank(of: .objectStoreKeyFile) < settings.rank(of: .objectStoreKey)
        let setting = isInFile ? Setting.objectStoreKeyFile : .objectStoreKey
        guard let value = settings[setting] else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: store)): the object store needs a key: write ID:SECRET into a file and name it by --\(Setting.objectStoreKeyFile.key), or set \(Setting.objectStoreKey.environmentName)"
            )
        }
        let text = isInFile ? try Self.text(of: setting, .token, settings) : value
        let halves = text.trimmingCharacters(in: .whitespacesAndNewlines).split(separator: ":", maxSplits: 1)
        guard halves.count == 2, !halves.joined().contains(where: \.isWhitespace) else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: setting)): an access key is its id, a colon and the secret, as in ID:SECRET")
        }
        return (String(halves[0]), String(halves[1]))
    }

    /// Reads the file that a setting names. A missing file does not count as wrong usage, because its disk may be mounted later. Service managers start
    /// a server again only after other failures.
    static func text(of setting: Setting, _ kind: InputKind, _ settings: Settings) throws(CLIError) -> String {
        do throws(InputError) {
            return try InputFile.text(UserDirectories.expanded(settings[setting] ?? ""), kind)
        } catch {
            throw CLIError(.failed, "\(settings.origin(of: setting)): \(error)")
        }
    }
}
