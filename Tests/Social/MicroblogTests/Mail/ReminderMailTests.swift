import BlogStore
import Synchronization
import Testing
import TupleSpace

@testable import BlogIndexing
@testable import BlogOperations
@testable import Microblog

@Suite("The mail of a reminder")
struct ReminderMailTests {
    @Test("is not dropped by a server whose timer has not made the reminder yet")
    func lateTimer() async throws {
        try await TestRehearsal.use { rehearsal in
            let (blog, due) = (rehearsal.blog, rehearsal.start - .days(1))
            try await rehearsal.answer(.coming, as: rehearsal.bob)
            let letters = blog.mail.letters
            let id = blog.index.read { $0.events.reminderID(at: due, of: rehearsal.id) }
            #expect(try letters.item(id, of: "bob").isEmpty)
            rehearsal.time.milliseconds.withLock { $0 = (due + .seconds(2)).milliseconds }
            #expect(try letters.item(id, of: "bob").first?.notification.kind == .eventReminder)
        }
    }
}
