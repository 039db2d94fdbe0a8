import Blobs
import OutgoingHTTP
import TestReceiver
import Testing

@testable import ObjectStorage

@Suite("An upload to a bucket")
struct BucketUploadTests {
    private func put(at receiver: Receiver) async throws {
        let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures"))
        let client = BucketClient(Bucket(url, keyID: "a", secret: "b"), pauses: [.zero], timeouts: .inBackground)
        let content = Array("abc".utf8)
        try await client.put(BlobID(of: content), content)
    }

    @Test("has the signed checksum that Object Lock demands")
    func checksum() async throws {
        let receiver = try await Receiver.start()
        try await put(at: receiver)
        let request = try #require(receiver.requests.first)
        #expect(request.header("Content-MD5") == "kAFQmDzST7DWlj99KOF/cg==")
        #expect(request.header("Authorization")?.contains("SignedHeaders=content-md5;host;") == true)
    }

    @Test(
        "is repeated after the status 400 only if the line was at fault",
        arguments: [("RequestTimeout", 2), ("BadDigest", 2), ("InvalidRequest", 1)])
    func repetition(code: String, requests: Int) async throws {
        let receiver = try await Receiver.start { _, _ in
            .init(400, body: Array("<Error><Code>\(code)</Code></Error>".utf8))
        }
        let failure = await #expect(throws: BlobFailure.self) { try await put(at: receiver) }
        #expect(failure?.description.contains(code) == true)
        #expect(receiver.requests.count == requests)
    }
}
