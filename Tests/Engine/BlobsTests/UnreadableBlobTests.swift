import FileSystems
import Simulation
import Testing

@testable import Blobs

@Suite("A blob's file that cannot be read")
struct UnreadableBlobTests {
    private let id = BlobID(of: bytes(5_000))

    private func cluster(of count: Int) -> BlobWorld {
        let world = BlobWorld(count)
        _ = world.add(bytes(5_000), at: 0)
        world.log = [.added(id)]
        world.wait(milliseconds: 500)
        return world
    }

    @Test("stays until a copy replaces it, or nothing refers to it", arguments: [1, 2])
    func stays(servers: Int) {
        let world = cluster(of: servers)
        #expect(world.servers[0].files.makeUnreadable("blobs/\(id.description.prefix(2))/\(id)", at: 0))
        world.servers[0].keeper?.check(id)
        #expect(world.isPresent(id, at: 0))
        world.wait(milliseconds: 500)
        #expect(world.has(id, at: 0) == (servers == 2))
        world.wait(milliseconds: 100_000_000, by: 1_000_000)
        #expect(world.isPresent(id, at: 0))
        #expect(world.servers[0].keeper?.figures.missing == 2 - servers)
        world.log.append(.removed(id))
        world.wait(milliseconds: 10_000_000, by: 1_000_000)
        #expect(!world.isPresent(id, at: 0))
    }

    @Test("counts again once the error has passed")
    func passes() {
        let world = cluster(of: 1)
        world.servers[0].files.refuseToOpen(.notPermitted)
        world.servers[0].keeper?.check(id)
        #expect(world.servers[0].keeper?.figures.missing == 1)
        world.servers[0].files.refuseToOpen(nil)
        world.wait(milliseconds: 70_000, by: 1_000)
        #expect(world.has(id, at: 0) && world.servers[0].keeper?.figures.missing == 0)
    }
}
