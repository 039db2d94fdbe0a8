import HTTPServer
import LegacyClients
import TupleJSON
import TupleSpace
import YAMLNodes

/// One user's adaptor, in the format of the platform's first configuration files:
///
///     name: alice
///     uri: druby://localhost:4001
///     notify:
///       - {address: 224.0.0.1, port: 54321}
///     filters:
///       - [null, null, null]
///     adapter:
///       host: localhost
///       port: 8001
///       max_clients: 100
struct AdaptorFile {
    /// The file that the adaptor was read from, or the flag that defines it.
    var origin: String
    var name: String
    /// The host that other users are told.
    var host: String
    var port: UInt16
    var clients = AdaptorFile.defaultClients
    /// The address that `start` returns, or nil for the adaptor's own address.
    var uri: String?
    var notified = NotifierConfiguration.defaultAddresses
    var filters = NotifierConfiguration.defaultFilters

    static let defaultClients = 4_096
    static let clientRange = 1...65_536

    init(origin: String, name: String, host: String, port: UInt16) {
        self.origin = origin
        self.name = name
        self.host = host
        self.port = port
    }

    init(path: String) throws(CLIError) {
        let root = try YAMLFile.read(path)
        self.init(origin: path, name: "", host: "127.0.0.1", port: 0)
        var adapter: YAMLNode?
        for entry in root {
            let value = entry.value
            switch entry.key {
            case "name": name = try Self.text(value, "name", path)
            case "uri":
                let text = try Self.text(value, "uri", path)
                uri = text.isEmpty ? nil : text
            case "notify": notified = try Self.addresses(value, path)
            case "filters": filters = try Self.templates(value, path)
            case "adapter": adapter = value
            default:
                throw YAMLFile.failure(
                    path, entry.line,
                    "\"\(entry.key)\" is not known here; the keys are name, uri, notify, filters and adapter")
            }
        }
        guard !name.isEmpty else { throw CLIError(.wrongUsage, "\(path): name is missing: the adaptor's user") }
        if let problem = TokenRecord.problem(inName: name) {
            throw CLIError(.wrongUsage, "\(path): a user's name \(problem)")
        }
        guard let adapter, let mapping = adapter.mapping else {
            throw CLIError(.wrongUsage, "\(path): adapter is missing: a mapping with host and port")
        }
        for entry in mapping { try read(entry, path) }
        guard port > 0 else { throw YAMLFile.failure(path, adapter.line, "adapter has no port") }
    }

    private mutating func read(_ entry: YAMLNode.Entry, _ path: String) throws(CLIError) {
        let value = entry.value
        switch entry.key {
        case "host": host = try Self.text(value, "host", path)
        case "port": port = try Self.port(value, path)
        case "max_clients":
            guard let clients = value.scalar?.int, Self.clientRange.contains(clients) else {
                throw YAMLFile.failure(
                    path, value.line,
                    "max_clients must be \(Self.clientRange.lowerBound) to \(Self.clientRange.upperBound)")
            }
            self.clients = clients
        default:
            throw YAMLFile.failure(
                path, entry.line, "\"\(entry.key)\" is not known in adapter; the keys are host, port and max_clients")
        }
    }

    private static func port(_ node: YAMLNode, _ path: String) throws(CLIError) -> UInt16 {
        guard let port = node.scalar?.int.flatMap(UInt16.init(exactly:)), port > 0 else {
            throw YAMLFile.failure(path, node.line, "port must be 1 to 65535")
        }
        return port
    }

    /// Reads one address or a list. With an empty list, the adaptor notifies nobody.
    private static func addresses(_ node: YAMLNode, _ path: String) throws(CLIError) -> [(host: String, port: Int)] {
        var addresses: [(host: String, port: Int)] = []
        for entry in node.sequence ?? [node] {
            guard let address = entry["address"], let port = entry["port"], entry.mapping?.count == 2
            else {
                throw YAMLFile.failure(path, entry.line, "notify is a list of addresses, each with address and port")
            }
            addresses.append((try text(address, "address", path), Int(try Self.port(port, path))))
        }
        return addresses
    }

    private static func templates(_ node: YAMLNode, _ path: String) throws(CLIError) -> [Template] {
        guard let sequence = node.sequence else {
            throw YAMLFile.failure(path, node.line, "filters is a list of templates, each a list of fields")
        }
        var templates: [Template] = []
        for entry in sequence {
            do throws(JSONText.Invalid) {
                templates.append(try NotifierFilter.template(YAMLFile.json(entry)))
            } catch {
                throw YAMLFile.failure(path, entry.line, "a filter: \(error)")
            }
        }
        return templates
    }

    private static func text(_ node: YAMLNode, _ key: String, _ path: String) throws(CLIError) -> String {
        guard let text = node.scalar?.text else {
            throw YAMLFile.failure(path, node.line, "\(key) must be a plain value")
        }
        return text
    }
}
