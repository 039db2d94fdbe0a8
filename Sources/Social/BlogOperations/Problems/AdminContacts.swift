import BlogModel
import ByteCoding
import FileSystems
import InputFiles
import StarlingThreads
import TupleSpace

/// All that a server needs to mail the admins without the cluster.
struct AdminContacts: Equatable, Sendable {
    var settings: MailSettings
    /// The site's public address.
    var site: String
    var mailboxes: [Mailbox]
    /// The tuple that has the settings. The file does not keep it.
    var storedSettings: [Value] = []
}

/// Keeps the contacts in the data directory. A server that starts without a majority can read no tuples.
struct AdminContactFile: Sendable {
    private static let largestBytes = 1 << 20

    private let path: String?
    private let key: [UInt8]
    private var seal: MailSeal { MailSeal(secrets: [key]) }

    init(directory: String?, key: [UInt8]?) {
        path = directory.map { "\($0)/admin-contacts" }
        // Servers without keys encrypt nothing.
        self.key = key ?? [0]
    }

    /// Nil if the file is missing or damaged. It is written anew as soon as the server has a leader.
    func read() async -> AdminContacts? {
        guard let path else { return nil }
        let bytes = try? await blocking { () throws in
            try PosixFileSystem().open(path, .read).readRange(0, count: Self.largestBytes)
        }
        let value = try? bytes?.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            return try Value(from: &reader)
        }
        guard case .list(let parts)? = value, let site = parts.first?.text,
            case .list(let settings)? = parts.dropFirst().first
        else { return nil }
        let mailboxes = parts.dropFirst(2).compactMap {
            if case .list(let fields) = $0 { Mailbox(fields) } else { nil }
        }
        return AdminContacts(settings: MailSettings(settings, seal), site: site, mailboxes: mailboxes)
    }

    /// - Parameter contacts: nil deletes the file.
    func write(_ contacts: AdminContacts?) async throws {
        guard let path else { return }
        guard let contacts else { return try await blocking { () throws in try PosixFileSystem().remove(path) } }
        var writer = ByteWriter()
        let tuples = [contacts.settings.fields(seal)] + contacts.mailboxes.map(\.fields)
        Value.list([.string(contacts.site)] + tuples.map(Value.list)).encode(into: &writer)
        try await blocking { [bytes = writer.take()] () throws in try NewFile.replace(path, bytes, mode: 0o600) }
    }
}
