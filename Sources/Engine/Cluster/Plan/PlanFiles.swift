import InputFiles
import Foundation
import Raft
import ZeroMQ

/// The JSON of plan files. docs/formats/plan-files.md describes it.
private struct ServerDocument: Codable {
    var name: String
    /// Nil in clients' files.
    var peer: String?
    var client: String
    var http: String
    var publicKey: String

    init(_ server: PlannedServer) {
        name = server.name
        peer = server.peerAddress.isEmpty ? nil : server.peerAddress
        client = server.clientAddress
        http = server.httpAddress
        publicKey = server.publicKey.z85
    }

    /// - Parameter field: the field's name for errors.
    func server(isForClients: Bool, _ file: String, _ field: String) throws(InputError) -> PlannedServer {
        var peerAddress = ""
        if !isForClients {
            guard let peer else { throw InputError("\(file), field \(field).peer", "is missing") }
            peerAddress = try decodeAddress(peer, file, "\(field).peer")
        }
        return PlannedServer(
            name: name, peerAddress: peerAddress, clientAddress: try decodeAddress(client, file, "\(field).client"),
            httpAddress: try decodeAddress(http, file, "\(field).http"),
            publicKey: try decodeKey(publicKey, file, "\(field).publicKey"))
    }
}

private struct ServerPlanDocument: Codable {
    var format: String
    var version: Int
    var cluster: String
    var name: String
    var publicKey: String
    var secretKey: String
    var servers: [ServerDocument]
    var operators: [String]?
}

private struct OperatorKeyDocument: Codable {
    var format: String
    var version: Int
    var cluster: String
    var publicKey: String
    var secretKey: String
}

private struct ClientPlanDocument: Codable {
    var format: String
    var version: Int
    var cluster: String
    var servers: [ServerDocument]
    var tlsName: String?
}

private let serverFormat = "starling-server-plan"
private let clientFormat = "starling-client-plan"
private let operatorFormat = "starling-operator-key"
private let namesOfFormats = [
    serverFormat: "a server's plan file", clientFormat: "a client file", operatorFormat: "an operator file",
]

extension ServerPlan {
    public func encoded() throws(InputError) -> Data {
        try encode(
            ServerPlanDocument(
                format: serverFormat, version: 1, cluster: cluster.description, name: name,
                publicKey: keys.publicKey.z85, secretKey: keys.secretZ85,
                servers: servers.map(ServerDocument.init), operators: operators.map(\.z85)), name)
    }

    /// - Parameter file: the file's name for errors.
    public init(decoding data: Data, file: String) throws(InputError) {
        let document = try decode(ServerPlanDocument.self, serverFormat, data, file)
        try require(
            document.format == serverFormat && document.version == 1, file, "format", "\(serverFormat), version 1")
        cluster = try decodeCluster(document.cluster, file)
        keys = try decodePair(document.publicKey, document.secretKey, file)
        operators = []
        // Plans from before there were operators name none.
        for (position, text) in (document.operators ?? []).enumerated() {
            operators.append(try decodeKey(text, file, "operators[\(position)]"))
        }
        name = document.name
        var servers: [PlannedServer] = []
        for (position, server) in document.servers.enumerated() {
            let field = "servers[\(position)]"
            try require(PlannedServer.isValid(name: server.name), file, "\(field).name", "1 to 63 of a-z, 0-9 and -")
            servers.append(try server.server(isForClients: false, file, field))
        }
        if let problem = ClusterPlan.problem(in: servers) { throw InputError("\(file), field servers", problem) }
        self.servers = servers.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
        try require(
            servers.contains { $0.name == document.name && $0.publicKey == keys.publicKey }, file, "name",
            "one of the servers, with this file's public key")
    }

    public static func read(from path: String) throws(InputError) -> ServerPlan {
        try ServerPlan(decoding: try readFile(path), file: path)
    }

    /// Replaces the file atomically. It is readable by its owner only, or by those who could read the old file.
    public func write(to path: String) throws(InputError) {
        try NewFile.replace(path, [UInt8](try encoded()), mode: 0o600)
    }
}

extension OperatorKey {
    public func encoded() throws(InputError) -> Data {
        try encode(
            OperatorKeyDocument(
                format: operatorFormat, version: 1, cluster: cluster.description, publicKey: keys.publicKey.z85,
                secretKey: keys.secretZ85), "operator")
    }

    /// Reads an operator file, or a server's plan file: the key of a member is an operator's key, too.
    public init(decoding data: Data, file: String) throws(InputError) {
        if formatName(in: data) == serverFormat {
            let plan = try ServerPlan(decoding: data, file: file)
            cluster = plan.cluster
            keys = plan.keys
            return
        }
        let document = try decode(OperatorKeyDocument.self, operatorFormat, data, file)
        try require(
            document.format == operatorFormat && document.version == 1, file, "format", "\(operatorFormat), version 1")
        cluster = try decodeCluster(document.cluster, file)
        keys = try decodePair(document.publicKey, document.secretKey, file)
    }

    public static func read(from path: String) throws(InputError) -> OperatorKey {
        try OperatorKey(decoding: try readFile(path), file: path)
    }
}

extension ClientPlan {
    public func encoded() throws(InputError) -> Data {
        try encode(
            ClientPlanDocument(
                format: clientFormat, version: 1, cluster: cluster.description,
                servers: servers.map(ServerDocument.init), tlsName: tlsName), "client")
    }

    public init(decoding data: Data, file: String) throws(InputError) {
        let document = try decode(ClientPlanDocument.self, clientFormat, data, file)
        try require(
            document.format == clientFormat && document.version == 1, file, "format", "\(clientFormat), version 1")
        cluster = try decodeCluster(document.cluster, file)
        tlsName = document.tlsName
        servers = []
        for (position, server) in document.servers.enumerated() {
            servers.append(try server.server(isForClients: true, file, "servers[\(position)]"))
        }
        try require(!servers.isEmpty, file, "servers", "at least one server")
    }

    public static func read(from path: String) throws(InputError) -> ClientPlan {
        try ClientPlan(decoding: try readFile(path), file: path)
    }
}

extension ClusterPlan {
    public static let clientFileName = "client.json"
    public static let operatorFileName = "operator.json"
    public static func fileName(ofServer name: String) -> String { "\(name).plan.json" }

    /// Writes `NAME.plan.json` for each server and `operator.json`, readable by their owner only, and `client.json`. Makes the directory if it does
    /// not exist.
    /// - Returns: the paths of the files.
    /// - Throws: if one of the files exists, before anything is written. A plan is made once, and overwriting it would lose the keys of a cluster.
    public func write(to directory: String) throws(InputError) -> [String] {
        do {
            try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        } catch {
            throw InputError(directory, "cannot make the directory: \(error.localizedDescription)")
        }
        var files: [(path: String, data: Data, mode: mode_t)] = []
        for server in servers {
            files.append(("\(directory)/\(Self.fileName(ofServer: server.name))", try server.encoded(), 0o600))
        }
        files.append(("\(directory)/\(Self.operatorFileName)", try operatorKey.encoded(), 0o600))
        files.append(("\(directory)/\(Self.clientFileName)", try client.encoded(), 0o644))
        for file in files where access(file.path, F_OK) == 0 {
            throw InputError(file.path, "exists already, and is not overwritten")
        }
        for file in files { try NewFile.make(file.path, [UInt8](file.data), mode: file.mode) }
        return files.map(\.path)
    }
}

// MARK: Files

private func readFile(_ path: String) throws(InputError) -> Data { Data(try InputFile.text(path, .plan).utf8) }

// MARK: Fields

private func encode<Document: Encodable>(_ document: Document, _ name: String) throws(InputError) -> Data {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    do {
        return try encoder.encode(document) + Data("\n".utf8)
    } catch {
        throw InputError(name, "cannot be encoded: \(error)")
    }
}

private struct FormatOfDocument: Decodable {
    var format: String?
}

private func formatName(in data: Data) -> String? {
    (try? JSONDecoder().decode(FormatOfDocument.self, from: data))?.format
}

private func decode<Document: Decodable>(
    _ type: Document.Type, _ format: String, _ data: Data, _ file: String
) throws(InputError) -> Document {
    // Check the format first. In a plan file of another kind, missing fields are not the real problem.
    if let found = formatName(in: data), found != format, let name = namesOfFormats[found],
        let wanted = namesOfFormats[format]
    {
        throw InputError(file, "is \(name), but \(wanted) is expected")
    }
    do {
        return try JSONDecoder().decode(type, from: data)
    } catch let error as DecodingError {
        throw describe(error, data, file)
    } catch {
        throw InputError(file, "expected JSON: \(error)")
    }
}

/// The syntax error and its line. `JSONSerialization` reports the character, and `JSONDecoder` does not.
private func syntaxError(in data: Data) -> String? {
    do {
        _ = try JSONSerialization.jsonObject(with: data)
        return nil
    } catch {
        guard let text = (error as NSError).userInfo["NSDebugDescription"] as? String else { return nil }
        guard let offset = text.split(whereSeparator: { !$0.isNumber }).last.flatMap({ Int($0) }) else { return text }
        let line = data.prefix(offset).count { $0 == UInt8(ascii: "\n") } + 1
        return "\(text) That is in line \(line)."
    }
}

private func describe(_ error: DecodingError, _ data: Data, _ file: String) -> InputError {
    func field(_ path: [any CodingKey]) -> String {
        var text = ""
        for key in path { text += key.intValue.map { "[\($0)]" } ?? (text.isEmpty ? "" : ".") + key.stringValue }
        return text.isEmpty ? file : "\(file), field \(text)"
    }
    switch error {
    case .keyNotFound(let key, let context): return InputError(field(context.codingPath + [key]), "is missing")
    case .typeMismatch(let type, let context), .valueNotFound(let type, let context):
        let expected =
            switch type {
            case is String.Type: "a string"
            case is Int.Type: "a whole number"
            case _ where String(describing: type).hasPrefix("Array"): "a list"
            default: "an object"
            }
        return InputError(field(context.codingPath), "expected \(expected)")
    case .dataCorrupted(let context):
        return InputError(
            field(context.codingPath), "expected JSON: \(syntaxError(in: data) ?? context.debugDescription)")
    @unknown default: return InputError(file, "expected JSON: \(error)")
    }
}

private func require(_ holds: Bool, _ file: String, _ field: String, _ expected: String) throws(InputError) {
    guard holds else { throw InputError("\(file), field \(field)", "expected \(expected)") }
}

private func decodeCluster(_ text: String, _ file: String) throws(InputError) -> ClusterID {
    guard text.utf8.count == 16, let value = UInt64(text, radix: 16), value != 0 else {
        throw InputError("\(file), field cluster", "expected 16 hexadecimal digits, not all 0")
    }
    return ClusterID(value)
}

private func decodeAddress(_ text: String, _ file: String, _ field: String) throws(InputError) -> String {
    guard let endpoint = Endpoint(text), endpoint.port > 0 else {
        throw InputError("\(file), field \(field)", "expected HOST:PORT")
    }
    return text
}

private func decodeKey(_ text: String, _ file: String, _ field: String) throws(InputError) -> CurvePublicKey {
    guard let key = CurvePublicKey(z85: text) else {
        throw InputError("\(file), field \(field)", "expected 40 characters of Z85")
    }
    return key
}

private func decodePair(_ publicKey: String, _ secretKey: String, _ file: String) throws(InputError) -> CurveKeyPair {
    guard let pair = CurveKeyPair(secretZ85: secretKey) else {
        throw InputError("\(file), field secretKey", "expected 40 characters of Z85")
    }
    try require(pair.publicKey.z85 == publicKey, file, "publicKey", "the public half of the secret key")
    return pair
}
