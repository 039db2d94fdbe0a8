import ByteCoding
import StarlingCollections
import Testing

@Suite("Caches and streams with a limit in bytes")
struct ByteBoundTests {
    @Test("a cache stays within its limit, and never returns a replaced value")
    func cache() {
        var (cache, random) = (ByteCache<Int, Int>(limit: 10_000), SplitMix(seed: 1))
        var (latest, hits) = ([Int: Int](), 0)
        for step in 0..<2_000 {
            let (key, other) = (Int(random.next() % 12), Int(random.next() % 12))
            cache.set(step, for: key, bytes: step % 9 == 0 ? 20_000 : Int(random.next() % 2_000))
            latest[key] = step
            if let found = cache.value(for: other) {
                #expect(found == latest[other])
                hits += 1
            }
            #expect(cache.size.bytes <= 10_000)
        }
        #expect(hits > 200)
    }

    @Test("a stream ends without a gap when its reader is too far behind", arguments: [(2, 1_000), (1_000, 100)])
    func stream(count: Int, bytes: Int) async {
        let stream = BoundedStream<Int>(count: count, bytes: bytes)
        var reader = stream.makeAsyncIterator()
        #expect(stream.source.send(0, bytes: 5_000))
        #expect(await reader.next() == 0)
        #expect((1...3).map { stream.source.send($0, bytes: 50) } == [true, true, false])
        stream.source.send(4, bytes: 0)
        stream.source.finish()
        var rest: [Int] = []
        while let next = await reader.next() { rest.append(next) }
        #expect(rest == [1, 2])
    }
}
