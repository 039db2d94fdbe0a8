@testable import BlogModel
@testable import BlogOperations
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Mail after a restore")
struct RestoredMailTests {
    enum Ending: CaseIterable { case recent, longAgo, gap, laterHistory, goingBack }

    @Test(
        "Only a replay to the end keeps waiting mails and earlier news, and a closed site holds them",
        arguments: Ending.allCases)
    func waiting(ending: Ending) async throws {
        try await TestMicroblog.use { test in
            let now = test.microblog.clock.now
            let mail = QueuedMail(
                name: "bob", address: "bob@example.org", subject: "Hello", body: .bytes([]), time: now)
            // Mail counts as on, but without a mail server the queue stays as it is.
            try await test.microblog.database.commit(
                BlogTransaction([
                    .write(mail.fields, to: BlogSpaces.credentials),
                    .write(MailSettings.marker, to: BlogSpaces.settings),
                ]))
            let time = ending == .longAgo ? now - .hours(4) : now
            var reach = RestoreReach(stateTime: time, knownUntil: time, gap: ending == .gap ? "a gap" : nil)
            reach.missesLaterHistory = ending == .laterHistory
            let note = RestoreNote(reach: reach, isEndOfLog: ending != .goingBack, later: [])
            try await TestBackup(of: test.store).restore(later: note.encoded) { (blog) async throws in
                let isComplete = ending == .recent || ending == .longAgo
                try await blog.database.catchUp(.linearizable)
                #expect(try await blog.mail.overview().waiting.count == (isComplete ? 1 : 0))
                let origin = try #require(try await blog.database.siteOrigin(.local))
                #expect(origin.mailStart == (isComplete ? .epoch : origin.restored))
                #expect(await blog.mail.maySend() == (ending == .recent))
                try await blog.restoring.reopen(by: .operator("a test"))
                #expect(await blog.mail.maySend())
            }
        }
    }
}
