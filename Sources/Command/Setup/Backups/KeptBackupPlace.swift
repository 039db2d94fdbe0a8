import Foundation
import Glibc
import InputFiles

/// The file that carries the place of the backups from `setup --reset` to the next `setup`. It is not among the moved
/// files, because admins delete those. It is one for the machine, because the next server may have another name.
struct KeptBackupPlace {
    let paths: ServicePaths

    /// The name does not end in `.yaml`, which would make it the settings of a server.
    var path: String { paths.settings + "/backup-place" }

    /// - Returns: nil if no reset has kept a place.
    /// - Throws: if the reset could not find out the place. The default folder might then offer old backups.
    func read() throws(CLIError) -> PlaceChoice? {
        guard try OptionalFile.exists(path) else { return nil }
        guard let place = PlaceChoice(try ConfigFile(path: path).values) else {
            throw CLIError(
                .wrongUsage,
                "the settings of the former server could not be read, so the place of its backups is unknown: give --backups FOLDER or --backup-store URL. The default folder is \(paths.backups)"
            )
        }
        return place
    }

    /// The settings of a server, without the entries that are wrong. Nil if the file is missing, or if a mistake may hide the place.
    func settings(of server: String) -> [Setting: String]? {
        var mistakes = Mistakes()
        let file = paths.settings(of: server)
        guard let entries = try? YAMLFile.read(file, noting: &mistakes) else { return nil }
        let values = ConfigFile(entries, of: file, noting: &mistakes).values
        return PlaceChoice(values) != nil || (try? mistakes.requireNone()) != nil ? values : nil
    }

    /// Notes a server's place as it will be after the moves of a reset.
    func keep(of server: String, through moves: [SetupReset.Move]) throws(CLIError) {
        guard try OptionalFile.exists(paths.settings(of: server)) else { return }
        guard let settings = settings(of: server) else { return try write([:]) }
        let place = PlaceChoice(settings) ?? PlaceChoice(folder: paths.data(of: server) + "/backups")
        var values = place.values
        if let folder = place.folder, let moved = Self.destination(of: folder, moves) {
            guard (try? FileManager.default.contentsOfDirectory(atPath: folder))?.isEmpty == false else {
                return forget()
            }
            values[.backups] = moved
        } else if PlaceChoice(settings) == nil {
            return
        }
        if let file = place.keyFile, Self.destination(of: file, moves) != nil,
            let key = try? InputFile.text(file, .token)
        {
            values[.objectStoreKey] = key.trimmingCharacters(in: .whitespacesAndNewlines)
            values[.objectStoreKeyFile] = nil
        }
        try write(values)
    }

    func forget() { unlink(path) }

    /// The path of a file after the moves, or nil if it stays.
    private static func destination(of file: String, _ moves: [SetupReset.Move]) -> String? {
        let real = UserDirectories.real(file)
        for move in moves {
            let from = UserDirectories.real(move.from)
            if real == from || real.hasPrefix(from + "/") { return move.to + real.dropFirst(from.count) }
        }
        return nil
    }

    private func write(_ values: [Setting: String]) throws(CLIError) {
        let lines = Setting.allCases.compactMap { setting in values[setting].map { SettingsText.line(setting, $0) } }
        let heading = "# The place of the backups before `starling setup --reset`. The next `starling setup` uses it."
        let text = ([heading] + lines).joined(separator: "\n") + "\n"
        do {
            // The file may contain the bucket's key.
            try NewFile.replace(path, Array(text.utf8), mode: 0o600, forSameReaders: false)
        } catch {
            throw CLIError(.failed, "nothing was moved, because the place of the backups cannot be kept: \(error)")
        }
    }
}
