import Blobs
@testable import ObjectStorage
import TestReceiver
import Testing

@Suite("Buckets that strangers can read")
struct BucketPrivacyTests {
    private func privacy(of store: TestBucket) -> BucketPrivacy {
        BucketPrivacy(of: BucketFiles(store.bucket), probes: ["probe", "inner/probe"], content: [1])
    }

    @Test(
        "An empty bucket is refused if its list, its files or one folder need no key, and accepted once they do",
        arguments: ["/pictures?", "/pictures/", "/pictures/inner/"])
    func opened(beginning: String) async throws {
        let store = try await TestBucket.start()
        let privacy = privacy(of: store)
        store.open(beginning)
        let refusal = await #expect(throws: BlobFailure.self) { try await privacy.require() }
        #expect(refusal?.description.contains("Strangers can read") == true)
        store.open(nil)
        try await privacy.require()
        let count = store.requestCount
        try await privacy.require()
        #expect(store.requestCount == count, "a recent result costs no request")
        store.open(beginning)
        #expect(await privacy.isPublicNow())
        await #expect(throws: BlobFailure.self) { try await privacy.require() }
    }

    @Test("A public bucket that fails does not become private, and a check by a command leaves no file")
    func failing() async throws {
        let store = try await TestBucket.start()
        let privacy = privacy(of: store)
        try await privacy.requireNow(leavesProbes: false)
        #expect(store["probe"] == nil && store["inner/probe"] == nil)
        store.open("/")
        #expect(await privacy.isPublicNow())
        store.fail(with: .init(403))
        #expect(await privacy.isPublicNow())
    }
}
