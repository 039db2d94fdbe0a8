import Blobs
import BlogMedia
import Testing
import TupleSpace

@Suite("References to blobs")
struct BlobReferenceTests {
    @Test("A tuple refers to a blob only through a map with a valid blob key, at any depth")
    func references() {
        let (a, b) = (BlobID(of: [1]), BlobID(of: [2]))
        func blob(_ id: BlobID) -> Value.MapEntry { .init(key: "blob", value: .string(id.description)) }
        let tuple = Tuple([
            .string(BlobID(of: [3]).description),
            .map([blob(a), .init(key: "small", value: .map([blob(b)]))]),
            .list([.map([.init(key: "blob", value: .string("no hash"))]), .map([blob(a)])]),
            .map([.init(key: "blob", value: .int(5))]),
        ])
        #expect(tuple.blobs == [a, b])
    }
}
