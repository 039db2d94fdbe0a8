import Raft
import Testing

@testable import Blobs

/// Copies that servers keep outside their directories of blobs, such as those of pictures from an object store.
@Suite("Copies that servers lend one another")
struct LentBlobTests {
    private let content = bytes(300_000)
    private var id: BlobID { BlobID(of: content) }

    private func lend(_ content: [UInt8], at place: Int, in world: BlobWorld) {
        let own = BlobID(of: content)
        world.servers[place].keeper?.copies = { id, offset, count in
            guard id == own else { return nil }
            return (UInt64(content.count), Array(content.dropFirst(Int(offset)).prefix(Int(count))))
        }
    }

    @Test("A reader gets a copy from another server, and it can be deleted at once")
    func lent() {
        let world = BlobWorld(3)
        lend(content, at: 1, in: world)
        let request = world.find(id, at: 0)
        #expect(world.wait(milliseconds: 1_000) { world.outcomes[request] != nil })
        #expect(world.outcomes[request] == .success(true) && world.has(id, at: 0))
        world.servers[0].keeper?.release(id)
        #expect(!world.isPresent(id, at: 0))
    }

    @Test("A copy stays if posts refer to it, or if another server counts on it")
    func needed() {
        for isOffered in [false, true] {
            let world = BlobWorld(3)
            lend(content, at: 1, in: world)
            let request = world.find(id, at: 0)
            world.wait(milliseconds: 1_000) { world.outcomes[request] != nil }
            if isOffered {
                let adding = world.add(content, at: 2)
                #expect(world.wait(milliseconds: 1_000) { world.outcomes[adding] == .success(true) })
            } else {
                world.log = [.added(id)]
                world.pass(milliseconds: 10)
            }
            world.servers[0].keeper?.release(id)
            #expect(world.has(id, at: 0), "is offered: \(isOffered)")
        }
    }

    @Test("A server that has been silent for seconds is asked last, so that no reader waits for it")
    func silentServer() {
        // Which server is asked first depends on the blob.
        for seed in UInt8(1)...8 {
            let world = BlobWorld(3)
            world.crash(1)
            world.wait(milliseconds: 5_000)
            let content = bytes(1_000, seed)
            lend(content, at: 2, in: world)
            let request = world.find(BlobID(of: content), at: 0)
            #expect(world.wait(milliseconds: 200) { world.outcomes[request] == .success(true) }, "\(seed)")
        }
    }
}
