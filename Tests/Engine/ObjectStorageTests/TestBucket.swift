@testable import ObjectStorage
import OutgoingHTTP
import Synchronization
import TestReceiver
import Testing

/// An object store in memory that takes every key, and can fail as a test wants.
final class TestBucket: Sendable {
    struct Object: Sendable {
        var content: [UInt8]
        /// As in lists.
        var written = "2026-12-21T04:00:00.000Z"
        /// Changes with each write.
        var version: Int
    }

    private final class Contents: Sendable {
        let objects = Mutex<[String: Object]>([:])
        let fault = Mutex<Receiver.Reply?>(nil)
        /// The beginning of the targets that need no key.
        let opened = Mutex<String?>(nil)

        func answer(_ request: Receiver.Request) -> Receiver.Reply {
            if let fault = fault.withLock({ $0 }) { return fault }
            let isOpen = opened.withLock { $0 }.map(request.target.hasPrefix) ?? false
            guard isOpen || request.header("Authorization") != nil else { return .init(403) }
            let name = String(request.target.dropFirst("/pictures/".count))
            return objects.withLock { objects in
                switch request.method {
                case _ where request.target.hasPrefix("/pictures?"):
                    let prefix = request.target.firstRange(of: "prefix=").map { request.target[$0.upperBound...] } ?? ""
                    let items = objects.filter { $0.key.hasPrefix(prefix) }.map { Self.item($0.key, $0.value) }
                    return .init(200, body: Array("<ListBucketResult>\(items.joined())</ListBucketResult>".utf8))
                case "PUT":
                    let version = (objects[name]?.version ?? 0) + 1
                    objects[name] = Object(content: request.body, version: version)
                    return .init(200, headers: [("ETag", "\"\(version)\"")])
                case "DELETE":
                    objects[name] = nil
                    return .init(204)
                default:
                    guard let object = objects[name] else { return .init(404) }
                    return .init(200, headers: [("ETag", "\"\(object.version)\"")], body: object.content)
                }
            }
        }

        private static func item(_ name: String, _ object: Object) -> String {
            "<Contents><Key>\(name)</Key><LastModified>\(object.written)</LastModified>"
                + "<ETag>&quot;\(object.version)&quot;</ETag><Size>\(object.content.count)</Size></Contents>"
        }
    }

    let bucket: Bucket
    private let contents: Contents
    private let receiver: Receiver

    private init(_ bucket: Bucket, _ contents: Contents, _ receiver: Receiver) {
        (self.bucket, self.contents, self.receiver) = (bucket, contents, receiver)
    }

    static func start() async throws -> TestBucket {
        let contents = Contents()
        let receiver = try await Receiver.start { request, _ in contents.answer(request) }
        let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures"))
        return TestBucket(Bucket(url, keyID: "a", secret: "b"), contents, receiver)
    }

    var requestCount: Int { receiver.requests.count }

    subscript(name: String) -> Object? {
        get { contents.objects.withLock { $0[name] } }
        set { contents.objects.withLock { $0[name] = newValue } }
    }

    /// - Parameter fault: the answer to every request; nil if the store works.
    func fail(with fault: Receiver.Reply?) { contents.fault.withLock { $0 = fault } }

    /// Lets strangers read the targets with this beginning; nil for none.
    func open(_ beginning: String?) { contents.opened.withLock { $0 = beginning } }

    /// Accepts connections, and answers much later than anybody waits.
    static let silence = Receiver.Reply(200, after: .seconds(3_600))
}
