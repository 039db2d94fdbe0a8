import BlogText
import RecordCoding
import TupleSpace

/// What a server knows of its folder or bucket for backups. Kept as `("backup place", server, map)` in the settings. Only that server writes it.
package struct PlaceRecord: Equatable, Sendable {
    enum Column: Int, CaseIterable { case server, map }
    static let layout = RecordLayout<Column>(
        "backup place", in: BlogSpaces.settings, limits: .servers(.medium, .onePer("server")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)

    package let server: String
    /// The server's id and the site's history. The record says nothing about a server that replaces it, or about a restored site.
    package let owner: String
    package let place: String
    package var machine = ""
    /// The mount point of the folder's disk at the last backup.
    package var mountPoint: String?
    /// Folders that the settings named earlier, and that may still have backups.
    package var formerFolders: [String] = []
    package var isOnDataDisk = false
    /// The name of the newest backup there, and its time.
    package var newest: String?
    package var time = WallTime.epoch
    /// Whether the place had backups, and has lost them.
    package var isEmptied = false
    /// The backup whose trial and rotation are not over. Until its trial is, also the backup with which that begins.
    package var unfinished: String?
    package var trialBase: String?
    /// When a trial last succeeded.
    package var tried = WallTime.epoch
    /// Why the last backup, the copy of the log and the last trial have failed.
    package var backupError: String?
    package var logError: String?
    package var trialError: String?
    /// Why backups stay longer than planned: in the place, and in the former folders.
    package var keptReason: String?
    package var formerReason: String?
    /// Whether strangers can read the bucket.
    package var isPublic = false

    package init(server: String, owner: String, place: String) {
        (self.server, self.owner, self.place) = (server, owner, place)
    }

    package static let all = layout.template(last: .map)
    package var template: Template { Self.layout.template([.server: .string(server)], last: .map) }

    package var backup: Backup? {
        newest.map { Backup(file: "\(place)/\($0)", machine: machine, time: time, place: place) }
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let server = row[.server].text, let map = row[.map].entries,
            let owner = map["owner"]?.text, let place = map["place"]?.text
        else { return nil }
        self.init(server: server, owner: owner, place: place)
        (machine, mountPoint, newest) = (map["machine"]?.text ?? "", map["mount"]?.text, map["newest"]?.text)
        if case .list(let folders)? = map["former"] { formerFolders = folders.compactMap(\.text) }
        (isOnDataDisk, isEmptied) = (map["same disk"] == .bool(true), map["emptied"] == .bool(true))
        (time, tried) = (map["time"]?.time ?? .epoch, map["tried"]?.time ?? .epoch)
        (unfinished, trialBase) = (map["unfinished"]?.text, map["base"]?.text)
        (backupError, logError) = (map["backup error"]?.text, map["log error"]?.text)
        (trialError, isPublic) = (map["trial error"]?.text, map["public"] == .bool(true))
        (keptReason, formerReason) = (map["kept"]?.text, map["former kept"]?.text)
    }

    package var fields: [Value] {
        func text(_ text: String?) -> Value? { text.map(Value.string) }
        func error(_ error: String?) -> Value? { text(error?.clipped(to: 500)) }
        let map = Value.map([
            "owner": text(owner), "place": text(place), "machine": text(machine), "mount": text(mountPoint),
            "former": .list(formerFolders.map(Value.string)), "same disk": .bool(isOnDataDisk), "newest": text(newest),
            "time": .time(time), "emptied": .bool(isEmptied), "unfinished": text(unfinished), "base": text(trialBase),
            "tried": .time(tried), "backup error": error(backupError), "log error": error(logError),
            "trial error": error(trialError), "kept": error(keptReason), "former kept": error(formerReason),
            "public": isPublic ? .bool(true) : nil,
        ])
        return Self.layout.fields { $0 == .server ? .string(server) : map }
    }
}
