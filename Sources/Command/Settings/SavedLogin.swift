import Foundation
import InputFiles

/// The user whose rights commands use. `starling login` saves it in a file that only its owner can read.
struct SavedLogin: Codable {
    var name: String
    var token: String
    /// The address of the page, if the user named it.
    var web: String?
    /// The servers that were set at the time of the login; the token is valid there only.
    var servers: String?
    private(set) var path = ""

    private enum CodingKeys: String, CodingKey {
        case name, token, web, servers
    }

    init(name: String, token: String, web: String?, servers: String?) {
        self.name = name
        self.token = token
        self.web = web
        self.servers = servers
    }

    private static func file(_ directories: UserDirectories) -> String { directories.config + "/login.json" }

    /// Returns nil if there is no saved login.
    static func read(_ directories: UserDirectories = UserDirectories()) -> SavedLogin? {
        let path = file(directories)
        guard let data = FileManager.default.contents(atPath: path),
            var login = try? JSONDecoder().decode(SavedLogin.self, from: data)
        else { return nil }
        login.path = path
        return login
    }

    /// - Returns: the path of the file.
    func save(_ directories: UserDirectories = UserDirectories()) throws(CLIError) -> String {
        let path = Self.file(directories)
        do {
            try FileManager.default.createDirectory(atPath: directories.config, withIntermediateDirectories: true)
            // The token does not expire, so nobody else may be able to read the file at any moment, even if they could read an earlier one.
            try NewFile.replace(path, [UInt8](JSONEncoder().encode(self)), mode: 0o600, forSameReaders: false)
        } catch let failure as InputError {
            throw CLIError(.failed, "the login is not saved: \(failure)")
        } catch {
            throw CLIError(.failed, "the login cannot be saved at \(path): \(error.localizedDescription)")
        }
        return path
    }

    static func forget(_ directories: UserDirectories = UserDirectories()) {
        try? FileManager.default.removeItem(atPath: file(directories))
    }
}
