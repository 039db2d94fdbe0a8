import Glibc
import Testing
import ZeroMQ

@Suite("Which connection a frame came over")
struct ConnectionTests {
    private let context: Context
    private let router: Socket
    private let endpoint: String

    init() throws {
        context = try Context()
        (router, endpoint) = try boundRouter(context, .routerHandover(true))
    }

    private func dealer(_ routingID: [UInt8]? = nil) throws -> Socket {
        let dealer = try Socket(.dealer, in: context)
        try dealer.set(.linger(milliseconds: 1_000))
        if let routingID { try dealer.set(.routingID(routingID)) }
        try dealer.connect(to: endpoint)
        return dealer
    }

    /// The next message's routing id, and its last frame.
    private func receive() throws -> (routingID: [UInt8], frame: Frame) {
        let first = Frame()
        let frame = Frame()
        try #require(try awaitReadable(router))
        try #require(try router.receive(into: first))
        try #require(try router.receive(into: frame))
        return (first.bytes, frame)
    }

    @Test("All frames of a connection have one mark, and a later connection with the same routing id has another")
    func marks() throws {
        let owner = try dealer([7])
        var marks: Set<ConnectionMark> = []
        var kept: [Frame] = []
        for count in [0, 1, 100, 10_000, 1_000_000] {
            _ = try owner.send([UInt8](repeating: 1, count: count))
            let frame = try receive().frame
            #expect(frame.count == count)
            marks.insert(try #require(frame.connectionMark))
            kept = [frame.copy()]
        }
        #expect(marks.count == 1)
        owner.close()
        // Places in memory are used again at once, if nothing is kept.
        for _ in 0..<50 {
            let other = try dealer([7])
            _ = try other.send([2])
            let (routingID, frame) = try receive()
            #expect(routingID == [7] && frame.bytes == [2])
            #expect(try !marks.contains(#require(frame.connectionMark)))
            other.close()
        }
        #expect(kept.first?.connectionMark == marks.first && kept.first?.count == 1_000_000)
    }

    @Test("A frame that was not received has no connection mark")
    func unmarked() { #expect(Frame().connectionMark == nil) }

    @Test("The ids that a ROUTER assigns start at a different number in each process")
    func beginning() throws {
        _ = try dealer().send([1])
        let id = try receive().routingID
        #expect(id.count == 5 && id[0] == 0)
        let number = id.dropFirst().reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        // Compute the id that libzmq would get from an unseeded rand(3).
        var generator = random_data()
        let state = UnsafeMutablePointer<CChar>.allocate(capacity: 128)
        defer { state.deallocate() }
        initstate_r(1, state, 128, &generator)
        let numbers = (0..<10_000).map { _ in
            var number: Int32 = 0
            random_r(&generator, &number)
            return UInt32(bitPattern: number)
        }
        #expect(numbers.first == 1_804_289_383, "as every process begins")
        #expect(!zip(numbers, numbers.dropFirst()).contains { low, high in high << 31 | low == number })
    }
}
