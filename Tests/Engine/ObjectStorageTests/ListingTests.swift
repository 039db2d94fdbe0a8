import Blobs
@testable import ObjectStorage
import OutgoingHTTP
import TestReceiver
import Testing

/// Listings of several pages.
@Suite struct ListingTests {
    private static func page(_ keys: [String], token: String? = nil, isTruncated: Bool = true) -> Receiver.Reply {
        let items = keys.map { "<Contents><Key>\($0)</Key></Contents>" }.joined()
        let next = token.map { "<NextContinuationToken>\($0)</NextContinuationToken>" } ?? ""
        let text = "<ListBucketResult><IsTruncated>\(isTruncated)</IsTruncated>\(next)\(items)</ListBucketResult>"
        return .init(200, body: Array(text.utf8))
    }

    private func names(at receiver: Receiver, after name: String? = nil) async throws -> [String] {
        let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures"))
        return try await BucketClient(Bucket(url, keyID: "a", secret: "b"), pauses: []).list(after: name).map(\.name)
    }

    @Test("An empty page that is truncated does not end the listing")
    func emptyPages() async throws {
        let pages = [
            "list-type=2&prefix=&start-after=a": Self.page([], token: "1/+=&amp;"),
            "continuation-token=1%2F%2B%3D%26&list-type=2&prefix=": Self.page(["b"], token: "2"),
            "continuation-token=2&list-type=2&prefix=": Self.page([], token: "3"),
            "continuation-token=3&list-type=2&prefix=": Self.page(["c"], token: ""),
            "list-type=2&prefix=&start-after=c": Self.page(["d"], isTruncated: false),
        ]
        let receiver = try await Receiver.start { request, _ in
            pages[String(request.target.dropFirst("/pictures?".count))] ?? .init(404)
        }
        #expect(try await names(at: receiver, after: "a") == ["b", "c", "d"])
    }

    enum Fault: CaseIterable {
        case samePage, sameToken, samePageWithNewTokens, circle, noWayOn

        func page(_ number: Int) -> Receiver.Reply {
            switch self {
            case .samePage: ListingTests.page(["a"])
            case .sameToken: ListingTests.page([], token: "t")
            case .samePageWithNewTokens: ListingTests.page(["a"], token: "\(number)")
            case .circle: ListingTests.page([], token: "\(number % 3)")
            case .noWayOn: ListingTests.page([])
            }
        }
    }

    @Test("A listing that makes no progress fails, and does not pass for complete", arguments: Fault.allCases)
    func noProgress(fault: Fault) async throws {
        let receiver = try await Receiver.start { request, number in
            request.target.hasPrefix("/pictures?") && number < 9 ? fault.page(number) : .init(404)
        }
        let error = await #expect(throws: BlobFailure.self) { try await names(at: receiver) }
        let reason = fault == .noWayOn ? "does not say where the list continues" : "repeats a page"
        #expect(error?.description.contains(reason) == true, "\(String(describing: error))")
    }

    @Test("Empty pages with ever new tokens have a limit, which begins anew after each key")
    func endlessEmptyPages() throws {
        var cursor = ListingCursor(after: "", setting: "backup-store")
        for key in ["a", "b"] {
            try cursor.advance(lastKey: key, token: nil)
            for number in 0..<ListingCursor.emptyPageLimit {
                try cursor.advance(lastKey: nil, token: "\(key)\(number)")
            }
        }
        let error = #expect(throws: BlobFailure.self) { try cursor.advance(lastKey: nil, token: "last") }
        #expect(error?.description.contains("more than 10000 empty pages") == true)
    }
}
