import BlogModel
import IndexRuntime
import StarlingCollections
import Testing
import TupleSpace

@Suite("Changes for streams and push notifications", .timeLimit(.minutes(5)))
struct NewsTests {
    @Test("reach a listener only in batches with a change that it wants")
    func interest() async {
        let news = BlogChanges()
        let stream = news.listen { if case .reported = $0 { true } else { false } }
        news.publish([.previewed([])])
        news.publish([.previewed([]), .reported])
        news.interrupt()
        #expect(await stream.reduce([]) { $0 + [$1.count] } == [2])
    }

    @Test("a listener that falls too far behind sees its stream end, and is not left with gaps")
    func behind() async {
        let news = BlogChanges()
        let (slow, quick) = (news.listen(), news.listen())
        var told = quick.makeAsyncIterator()
        for _ in 0..<2_000 {
            news.publish([.reported])
            #expect(await told.next()?.count == 1)
        }
        var count = 0
        for await _ in slow { count += 1 }
        #expect(count > 0 && count < 2_000)
    }
}
