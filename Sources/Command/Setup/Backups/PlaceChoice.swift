import Foundation
import ObjectStorage

/// The folder or bucket for a server's backups, as its settings name it.
struct PlaceChoice: Equatable {
    private static let ofBucket: [Setting] = [.backupStore, .objectStoreRegion, .objectStoreKey, .objectStoreKeyFile]

    /// Either `backups`, or `backup-store` with its region and key.
    private(set) var values: [Setting: String]

    init(folder: String) { values = [.backups: folder] }

    /// Returns nil if the settings name no place.
    init?(_ settings: [Setting: String]) {
        let names = settings[.backupStore] == nil ? [.backups] : Self.ofBucket
        values = settings.filter { names.contains($0.key) }
        if values.isEmpty { return nil }
    }

    /// The place that the flags name, or nil if they name none.
    /// - Parameter former: settings with the region and the key of a bucket, for those that the flags leave out.
    init?(_ command: SetupCommand, former: [Setting: String]) {
        if let folder = command.backups {
            self.init(folder: Self.absolute(folder))
            return
        }
        guard let store = command.backupStore else { return nil }
        var settings = former
        settings[.backupStore] = store
        settings[.objectStoreRegion] = command.objectStoreRegion ?? former[.objectStoreRegion]
        if let file = command.objectStoreKeyFile {
            // A key in the settings would take precedence over the file.
            (settings[.objectStoreKey], settings[.objectStoreKeyFile]) = (nil, Self.absolute(file))
        }
        self.init(settings)
    }

    private static func absolute(_ path: String) -> String {
        URL(fileURLWithPath: UserDirectories.expanded(path)).standardized.path
    }

    /// Nil for a bucket.
    var folder: String? { values[.backups] }
    /// The folder's path, or the bucket's URL.
    var name: String { folder ?? values[.backupStore] ?? "" }
    /// The file from which the server reads the bucket's key, if it reads one.
    var keyFile: String? { values[.objectStoreKey] == nil ? values[.objectStoreKeyFile] : nil }

    /// Replaces the place in a server's settings. A folder leaves the key alone, because the bucket for pictures may need it.
    func apply(to settings: inout [Setting: String]) {
        for setting in [.backups] + (folder == nil ? Self.ofBucket : [.backupStore]) {
            settings[setting] = values[setting]
        }
    }

    /// Whether the place has any backup.
    /// - Throws: if a bucket's address or key is wrong, or if the place cannot be read.
    func hasBackups() async throws -> Bool { try await !opened().backups().isEmpty }

    /// Throws if the place is a bucket that strangers can read.
    func requirePrivate() async throws {
        try await (opened().files as? BackupBucket)?.privacy.requireNow(leavesProbes: false)
    }

    private func opened() throws -> BackupPlace {
        var named = values.mapValues { SettingValue(text: $0, source: .flag) }
        if named[.objectStoreRegion] == nil, let region = Setting.objectStoreRegion.standard {
            named[.objectStoreRegion] = SettingValue(text: region, source: .standard)
        }
        return try ServePlan.backups(Settings(named, from: ""), "").place
    }
}
