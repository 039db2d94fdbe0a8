@testable import Microblog
import Testing
import TupleSpace

@Suite("What streams and phones are told", .timeLimit(.minutes(5)))
struct NewsTests {
    @Test("whoever falls too far behind is told so by the end, and not left with gaps")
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
