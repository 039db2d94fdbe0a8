import HTTPServer
import Testing

@Suite("The sizes of caches")
struct CacheSizeTests {
    @Test(
        "add up to an eighth of the memory, within limits",
        arguments: [(100, 28), (448, 56), (1_792, 224), (24_000, 224)])
    func total(memory: Int, mebibytes: Int) {
        let sizes = GatewayMemory(bytes: memory << 20).caches
        let all: [Int] = [
            sizes.index, 2 * sizes.responses, sizes.renderedPosts, 2 * sizes.entities, sizes.wholeAccounts,
            sizes.avatars, sizes.signers, sizes.fetchedDocuments,
        ]
        #expect(all.reduce(0, +) == mebibytes << 20)
    }
}
