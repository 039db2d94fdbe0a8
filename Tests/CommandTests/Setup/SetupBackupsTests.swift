import CommandArguments
import Foundation
import Testing

@testable import starling

/// The place of the backups in `setup`. packaging/check_repair.py checks owners and the restore under systemd.
@Suite struct SetupBackupsTests {
    private let paths: ServicePaths
    private let directory: TemporaryDirectory
    private let root: String
    private static let bucket = "http://127.0.0.1:9000/backups"

    init() throws {
        directory = try TemporaryDirectory()
        root = UserDirectories.real(directory.path)
        paths = ServicePaths(settings: root + "/etc", data: root + "/data", backups: root + "/default")
        _ = try directory.write("", to: "default/first-day.snapshot")
        try FileManager.default.createDirectory(atPath: paths.settings, withIntermediateDirectories: true)
        // The service's user, if this machine has it, must be able to enter.
        chmod(root, 0o755)
    }

    private func draft(_ flags: [String] = []) throws -> SetupDraft {
        try SetupDraft(try SetupCommand.parse(flags), nil, paths: paths)
    }

    /// Writes the settings as `setup` does, and returns them.
    @discardableResult
    private func setUp(_ flags: [String] = []) throws -> [Setting: String] {
        let draft = try draft(flags)
        let text = SettingsText.make(for: draft.plan.name, draft.plan.settings(former: draft.former))
        let file = try directory.write(text, to: "etc/\(draft.plan.name).yaml")
        draft.backups.finish()
        return try ConfigFile(path: file).values
    }

    /// Resets a server that has these settings.
    private func reset(_ name: String = "a", settings: String? = nil) throws {
        if let settings { _ = try directory.write("peer: 10.0.0.1:7440\n\(settings)\n", to: "etc/\(name).yaml") }
        let reset = SetupReset(name: name, paths: paths)
        try reset.perform(reset.moves(of: name, "before-now"), of: name)
        try FileManager.default.removeItem(atPath: "\(paths.settings)/\(name).before-now")
    }

    private func problem(_ flags: [String] = []) async -> String? {
        let sandbox = ServiceSandbox(of: "unit", shown: "ProtectSystem=strict\nReadWritePaths=\(root)/mnt")
        do { try await draft(flags).backups.check(in: sandbox) } catch { return "\(error)" }
        return nil
    }

    @Test("A flag names the place, and moves it on a machine that is set up")
    func flags() throws {
        #expect(try setUp(["--backups", "/mnt/one/"])[.backups] == "/mnt/one")
        #expect(try setUp()[.backups] == "/mnt/one")
        let toBucket = [
            "--backup-store", Self.bucket, "--object-store-key-file", "/etc/key", "--object-store-region", "eu",
        ]
        #expect(try draft(toBucket).backups.notes.first?.contains("earlier backups stay in /mnt/one") == true)
        var values = try setUp(toBucket)
        #expect(values[.backups] == nil && values[.backupStore] == Self.bucket)
        #expect(values[.objectStoreKeyFile] == "/etc/key" && values[.objectStoreRegion] == "eu")
        values = try setUp(["--backup-store", Self.bucket + "2"])
        #expect(values[.backupStore] == Self.bucket + "2" && values[.objectStoreKeyFile] == "/etc/key")
        values = try setUp(["--backups", "/mnt/two"])
        #expect(values[.backups] == "/mnt/two" && values[.backupStore] == nil)
    }

    @Test("A new key file replaces a key in the settings, which would take precedence")
    func newKey() throws {
        _ = try directory.write("object-store-key: old:key\n", to: "etc/a.yaml")
        let values = try setUp(["--backup-store", Self.bucket, "--object-store-key-file", "/etc/key"])
        #expect(values[.objectStoreKey] == nil && values[.objectStoreKeyFile] == "/etc/key")
    }

    @Test("A folder from an edited settings file outlasts resets, another server name and a wrong setting")
    func folderAfterReset() throws {
        try reset("b", settings: "backups: /mnt/safe\nno-such-setting: 1")
        #expect(paths.servers.isEmpty)
        #expect(try draft().backups.notes == ["The backups stay in /mnt/safe, as before the reset."])
        #expect(try setUp()[.backups] == "/mnt/safe")
        #expect(try KeptBackupPlace(paths: paths).read() == nil)
        try reset()
        #expect(try draft().backups.place.name == "/mnt/safe")
        #expect(try setUp(["--backups", "/mnt/other"])[.backups] == "/mnt/other")
    }

    @Test("A bucket outlasts a reset with its region and key, which only root can read meanwhile")
    func bucketAfterReset() throws {
        let movedKey = try directory.write("id:secret\n", to: "data/a/key")
        for (line, setting, value) in [
            ("object-store-key-file: \(movedKey)", Setting.objectStoreKey, "id:secret"),
            ("object-store-key-file: key", .objectStoreKeyFile, paths.settings + "/key"),
            ("object-store-key: \"id:se#cret\"", .objectStoreKey, "id:se#cret"),
        ] {
            try reset(settings: "backup-store: \(Self.bucket)\nobject-store-region: eu\n\(line)")
            let mode = try FileManager.default.attributesOfItem(atPath: KeptBackupPlace(paths: paths).path)
            #expect(mode[.posixPermissions] as? Int == 0o600)
            #expect(
                PlaceChoice(try setUp())?.values == [
                    .backupStore: Self.bucket, .objectStoreRegion: "eu", setting: value,
                ])
        }
    }

    @Test("After a reset, setup stops rather than offer the default folder in place of one that it cannot use")
    func noStaleBackups() async throws {
        try reset(settings: "backups: \(root)/mnt/starling")
        try FileManager.default.createDirectory(atPath: root + "/mnt", withIntermediateDirectories: true)
        #expect(await problem()?.contains("are in \(root)/mnt/starling, but that folder is missing") == true)
        _ = try directory.write("", to: "mnt/starling/monday.snapshot")
        #expect(await problem() == nil)

        _ = try directory.write("", to: "data/a/backups/monday.snapshot")
        try reset(settings: "")
        #expect(await problem()?.contains("are in \(paths.data)/a.before-now/backups, but unit may not write") == true)

        try reset(settings: "backups: [\"/mnt")
        #expect(await problem()?.contains("the place of its backups is unknown") == true)
        #expect(await problem(["--backups", root + "/mnt/starling"]) == nil)
    }

    @Test("A new folder is made only where its parent exists")
    func newFolder() async throws {
        let flags = ["--backups", root + "/mnt/disk/starling"]
        #expect(await problem(flags)?.contains("there is no folder \(root)/mnt/disk") == true)
        let file = try directory.write("", to: "mnt/disk/file")
        #expect(await problem(["--backups", UserDirectories.real(file)])?.contains("is a file") == true)
        #expect(await problem(flags) == nil)
        try draft(flags).backups.prepare()
        #expect(try FileManager.default.attributesOfItem(atPath: flags[1])[.posixPermissions] as? Int == 0o700)
    }

    @Test("A missing disk does not hold up a repeated setup that leaves the place alone")
    func unchanged() async throws {
        let flags = ["--backups", root + "/mnt/disk/starling"]
        try setUp(flags)
        #expect(await problem(flags)?.contains("mount its disk") == true)
        #expect(await problem() == nil)
    }

    @Test("Only Starling's own files get a new owner")
    func foreignFiles() throws {
        let folder = ServiceFolder(path: root + "/disk")
        _ = try directory.write("", to: "disk/pictures/holiday.jpg")
        #expect(folder.ownEntries.isEmpty && !folder.mayChangeOwner)
        for file in ["monday.snapshot", "copied-log/1", "lost+found/1"] {
            _ = try directory.write("", to: "disk/\(file)")
        }
        #expect(folder.ownEntries == ["copied-log", "monday.snapshot", "pictures"] && folder.mayChangeOwner)
        _ = try directory.write("", to: "disk/database.sql")
        #expect(folder.ownEntries.count == 3 && !folder.mayChangeOwner)
    }

    @Test("A machine that joins names its own place, and does not get the first machine's folder")
    func joining() throws {
        let command = try SetupCommand.parse(["--join", "invitation", "--backups", "/mnt/own"])
        #expect(try BackupSetup(command, former: [:], paths: paths).newPlace == PlaceChoice(folder: "/mnt/own"))
        #expect(try draft(["--backups", "/mnt/own"]).plan.flags.isEmpty)
    }
}
