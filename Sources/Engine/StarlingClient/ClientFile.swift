import FoundationEssentials
import InputFiles
import ZeroMQ

#if canImport(Glibc)
import Glibc
#endif

/// The file for clients that `starling cluster plan` writes. It contains the servers and their public keys,
/// and no secret.
///
///     {"cluster": "16 hex digits",
///      "servers": [{"name": "a", "client": "HOST:PORT", "http": "HOST:PORT", "publicKey": "Z85, 40 characters"}]}
public struct ClientFile: Equatable, Sendable {
    public struct Server: Equatable, Sendable {
        public var name: String
        public var endpoint: ServerEndpoint
        public var http: String
    }

    /// A sentence that says what is wrong with a client file.
    public struct Invalid: Error, Equatable, Sendable, CustomStringConvertible {
        public var description: String
    }

    public var cluster: UInt64
    /// At least one server.
    public var servers: [Server]

    public init(json: [UInt8]) throws(Invalid) {
        let shape: Shape
        do {
            shape = try JSONDecoder().decode(Shape.self, from: Data(json))
        } catch {
            throw Invalid(
                description:
                    "this is not the client file that `starling cluster plan` writes: \(Self.problem(in: json, error))")
        }
        guard shape.cluster.utf8.count == 16, let cluster = UInt64(shape.cluster, radix: 16) else {
            throw Invalid(description: "cluster \"\(shape.cluster)\" in the client file is not 16 hex digits")
        }
        guard !shape.servers.isEmpty else { throw Invalid(description: "the client file names no server") }
        self.cluster = cluster
        servers = []
        for server in shape.servers { servers.append(try Server(server)) }
    }

    /// - Parameter path: a file that `starling cluster plan` or `starling cluster members --save-client-file` wrote.
    public init(path: String) throws(Invalid) {
        let text = try Self.text(path)
        do throws(Invalid) {
            try self.init(json: Array(text.utf8))
        } catch {
            throw Invalid(description: "\(path): \(error)")
        }
    }

    public var endpoints: [ServerEndpoint] { servers.map(\.endpoint) }

    /// The file that `STARLING_CLIENT_FILE` names, or else the one of the cluster that is saved for this user. If
    /// none is saved, a running demo saves its own.
    /// - Parameters:
    ///   - environment: the environment variables.
    ///   - machine: the client file of this machine's own server, for users without a saved cluster.
    static func defaultPath(
        _ environment: [String: String] = ProcessInfo.processInfo.environment,
        machine: String = "/etc/starling/client.json"
    ) throws(Invalid) -> String {
        if let named = environment["STARLING_CLIENT_FILE"], !named.isEmpty { return named }
        let folder = environment["XDG_CONFIG_HOME"].flatMap { $0.hasPrefix("/") ? $0 : nil }
        let path = (folder ?? "\(environment["HOME"] ?? "")/.config") + "/starling/context.json"
        let unknown = Invalid(
            description: """
                no cluster is known: start `starling demo`, which saves its client file for you, or name one with \
                STARLING_CLIENT_FILE or StarlingClient(clientFile:)
                """)
        let isServer = FileManager.default.fileExists(atPath: machine)
        guard FileManager.default.fileExists(atPath: path) else {
            guard isServer else { throw unknown }
            return machine
        }
        let text = try text(path)
        guard let context = try? JSONDecoder().decode(SavedContext.self, from: Data(text.utf8)) else {
            throw Invalid(description: "\(path) cannot be read; `starling demo` writes it again")
        }
        guard isOver(demo: context.pid) else { return context.clientFile }
        guard isServer else { throw unknown }
        return machine
    }

    private struct SavedContext: Decodable {
        var clientFile: String
        var pid: Int32?

        enum CodingKeys: String, CodingKey {
            case clientFile = "client-file"
            case pid
        }
    }

    /// Whether a demo has ended without removing its saved context.
    /// - Parameter pid: the demo's process id. Nil if the context belongs to no demo, or does not contain an id.
    package static func isOver(demo pid: Int32?) -> Bool { pid.map { kill($0, 0) != 0 && errno == ESRCH } ?? false }

    private static func text(_ path: String) throws(Invalid) -> String {
        do throws(InputError) { return try InputFile.text(path, .plan) } catch {
            throw Invalid(description: "the client file \(error)")
        }
    }

    /// - Parameter error: the decoder's error.
    private static func problem(in json: [UInt8], _ error: any Error) -> String {
        guard let kind = try? JSONDecoder().decode(Kind.self, from: Data(json)) else {
            let text = String(decoding: json, as: UTF8.self).filter { !$0.isWhitespace }
            return text.first == "{" && text.last != "}" ? "it is cut short" : "it is not a valid JSON object"
        }
        if let format = kind.format, format != "starling-client-plan" { return "it says that it is a \(format)" }
        switch error as? DecodingError {
        case .keyNotFound(let key, _): return "\"\(key.stringValue)\" is missing"
        case .typeMismatch(_, let context), .valueNotFound(_, let context):
            return "\"\(context.codingPath.last?.stringValue ?? "")\" has an invalid value"
        default: return "it is damaged"
        }
    }

    private struct Kind: Decodable {
        var format: String?
    }

    fileprivate struct Shape: Decodable {
        struct Server: Decodable {
            var name: String
            var client: String
            var http: String?
            var publicKey: String?
        }
        var cluster: String
        var servers: [Server]
    }
}

extension ClientFile.Server {
    fileprivate init(_ shape: ClientFile.Shape.Server) throws(ClientFile.Invalid) {
        var key: CurvePublicKey?
        if let text = shape.publicKey, !text.isEmpty {
            key = CurvePublicKey(z85: text)
            // An unreadable key must not turn encryption off.
            guard key != nil else {
                throw ClientFile.Invalid(
                    description: "the public key of server \(shape.name) is not 40 characters of Z85")
            }
        }
        guard let endpoint = ServerEndpoint(shape.client, publicKey: key) else {
            throw ClientFile.Invalid(
                description: "client address \"\(shape.client)\" of server \(shape.name) is not HOST:PORT")
        }
        self.init(name: shape.name, endpoint: endpoint, http: shape.http ?? "")
    }
}
