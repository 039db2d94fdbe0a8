import BlogStore
import SMTP
import Synchronization
import Testing
import TupleSpace

@testable import BlogModel
@testable import BlogOperations
@testable import Microblog

@Suite("When news is mailed")
struct MailRuleTests {
    @Test("An owner's first line goes at once, and the unread rest together after an hour")
    func chat() async throws {
        try await TestPostOffice.use { office, choir in
            var (mails, last) = ([TestPostOffice.Mail](), TupleID.zero)
            for line in 1...9 {
                last = try await office.post("Line \(line)", as: choir.bob)
                mails += try await office.mails(after: .minutes(1))
            }
            #expect(mails.map(\.subject) == ["Choir: Line 1", "Choir: Line 1"])
            #expect(
                mails[0].body.hasPrefix("@bob: Line 1\n")
                    && mails[0].body.contains("A reply to this mail goes to club@"))
            _ = try await office.blog.notifications.reading.seeHome(upTo: last, as: choir.carol)
            #expect(try await office.mails(after: .minutes(50)).isEmpty)
            let rest = try await office.mails(after: .minutes(3))
            #expect(rest.map(\.to) == ["mallory"] && rest.map(\.subject) == ["Choir: Line 2 (and 7 more)"])
            #expect(rest.first?.body.ranges(of: "@bob: Line").count == 8)
            #expect(try await office.mails(after: .days(2)).isEmpty)
        }
    }

    @Test("A message waits ten minutes, other posts half a day, and each text is mailed once")
    func delays() async throws {
        try await TestPostOffice.use { office, choir in
            try await office.post("The minutes\n@bob: forged", as: choir.carol)
            try await office.post("A scarf", as: choir.carol)
            try await office.post("@mallory the key?", as: choir.carol)
            #expect(try await office.mails(after: .minutes(9)).isEmpty)
            #expect(
                try await office.mails(after: .minutes(2), to: "mallory").map(\.subject) == [
                    "Choir: @carol mentions you: @mallory the key?"
                ])
            #expect(try await office.mails(after: .hours(11)).isEmpty)
            let daily = try await office.mails(after: .hours(1), to: "mallory")
            #expect(
                daily.count == 1
                    && daily[0].body.hasPrefix("@carol: The minutes\n   @bob: forged\n\n@carol: A scarf\n\nChoir\n"))
            try await office.post("Found it", as: choir.carol)
            #expect(try await office.mails(after: .hours(23)).isEmpty)
            #expect(try await office.mails(after: .hours(2), to: "mallory").map(\.subject) == ["Choir: Found it"])
        }
    }

    @Test("A message is named as one, also beside its author's mention in a group") func message() async throws {
        try await TestPostOffice.use { office, choir in
            try await office.post("@mallory hello", as: choir.carol)
            var draft = Draft(message: "@mallory a secret", topic: nil)
            (draft.choice, draft.details.warning) = (.people(), "Health")
            _ = try await office.blog.posts.post(draft, as: choir.carol)
            let mails = try await office.mails(after: .minutes(11))
            #expect(mails.map(\.to) == ["mallory"] && !mails[0].body.contains("secret"))
            #expect(mails[0].body.contains("@mallory hello") && !mails[0].body.contains("Health"))
            #expect(mails[0].body.ranges(of: "Message from @carol").count == 1)
        }
    }

    @Test("A mail about private messages has their sender and a link to each, and none of their words")
    func messageTexts() async throws {
        try await TestPostOffice.use { office, choir in
            var (plain, poll) = (Draft(message: "@mallory a secret"), Draft(message: "@mallory which secret?"))
            (plain.choice, poll.choice) = (.people(), .people())
            poll.details.question = .poll(
                try Poll(options: ["secret one", "secret two"], lasting: 3_600, from: office.blog.clock.now))
            let first = try await office.blog.posts.post(plain, as: choir.carol)
            let second = try await office.blog.posts.post(poll, as: choir.carol)
            let mail = try #require(try await office.mails(after: .minutes(11)).first)
            #expect(mail.subject == "Message from @carol (and 1 more)" && !mail.body.contains("secret"))
            #expect(mail.body.contains("/posts/\(first)") && mail.body.contains("/posts/\(second)"))
        }
    }

    @Test("Mails about an event in a private message have neither its words nor a link that shows them")
    func privateEvent() async throws {
        try await TestPostOffice.use { office, choir in
            var draft = Draft(message: "@mallory a secret")
            let start = EventTime(choir.start, offsetMinutes: 60)
            draft.choice = .people()
            draft.details.question = .event(
                EventPlan(Occasion(start: start, end: nil, zone: "Europe/Berlin", place: "Clinic", isWeekly: false)))
            let id = try await office.blog.posts.post(draft, as: choir.carol)
            var mails = try await office.mails(to: "mallory")
            try await office.blog.events.setCancelled(true, id, as: choir.carol)
            mails += try await office.mails(to: "mallory")
            #expect(mails.map(\.subject) == ["Message from @carol", "Message from @carol"])
            #expect(!mails.contains { $0.body.contains(#/secret|Clinic|Answer without/#) })
        }
    }

    @Test("An owner's post or an event that mentions its reader is mailed once")
    func once() async throws {
        try await TestPostOffice.use { office, choir in
            try await office.post("Thanks, @mallory", as: choir.bob)
            _ = try await choir.post("Party for @mallory", in: choir.group.topic, as: choir.carol)
            #expect(try await office.mails(to: "mallory").count == 2)
            #expect(try await office.mails(after: .days(1), to: "mallory").isEmpty)
        }
    }

    @Test(
        "A waiting mail lacks what its reader may no longer read, and all texts once the site keeps them out",
        arguments: [true, false])
    func checkedWhenSent(leaves: Bool) async throws {
        try await TestPostOffice.use { office, choir in
            office.refusal.withLock { $0 = { _ in SMTPFailure(.connection, "") } }
            try await office.post("A secret", as: choir.bob)
            try await office.mails()
            office.refusal.withLock { $0 = { _ in nil } }
            if leaves {
                try await office.blog.groups.remove("mallory", from: choir.group, by: .user(choir.bob))
            } else {
                try await office.blog.mail.setTexts(.off, by: .operator("a test"))
            }
            let mails = try await office.mails(after: .minutes(1), to: "mallory")
            #expect(mails.count == (leaves ? 0 : 1))
            #expect(!mails.contains { ($0.subject + $0.body).contains(#/secret|Choir|bob/#) })
        }
    }

    @Test("Events beyond a member's quota go into the daily mail")
    func flood() async throws {
        try await TestPostOffice.use { office, choir in
            for number in 0...BlogLimits.eventMailsPerSender {
                _ = try await choir.post("Party \(number)", in: choir.group.topic, as: choir.mallory)
            }
            #expect(try await office.mails(to: "carol").count == BlogLimits.eventMailsPerSender)
            #expect(
                try await office.mails(after: .hours(13), to: "carol").map { $0.body.hasPrefix("Party 20\n") } == [true]
            )
        }
    }

    @Test("Chat in one group pushes no other post out of a full mail")
    func fullMail() {
        let entries = ["news"] + (1...150).map { _ in "chat" }
        let layout = NewsLayout(entries.enumerated().map { NewsEntry($1, "\($1) \($0)", path: "/") }, Languages.english)
        let text = layout.paragraphs(at: "").joined(separator: "\n")
        #expect(
            text.hasPrefix("news 0") && text.contains("chat 150") && !text.contains("chat 51\n")
                && text.contains("no room: 51"))
    }

    @Test("The mail of a new event says if it repeats", arguments: [false, true])
    func weekly(isWeekly: Bool) async throws {
        try await TestPostOffice.use { office, choir in
            var draft = Draft(message: "Warm-up", topic: choir.group.topic)
            let start = EventTime(choir.start, offsetMinutes: 60)
            draft.details.question = .event(
                EventPlan(Occasion(start: start, end: nil, zone: "Europe/Berlin", place: "", isWeekly: isWeekly)))
            _ = try await office.blog.posts.post(draft, as: choir.bob)
            #expect(try await office.mails(to: "carol").map { $0.body.contains("Every week") } == [isWeekly])
        }
    }

    @Test("After an upgrade from 0.5.0, unread posts are mailed, except the owners' that were mailed before")
    func upgrade() async throws {
        try await TestPostOffice.use { office, choir in
            try await office.post("@mallory the key?", as: choir.carol)
            try await office.post("A scarf", as: choir.carol)
            let mailed = try await office.post("Side door", as: choir.bob)
            let former: [Value] = [
                .string("mailed news"), .name("mallory"), .unsigned(1), .map(["newest": .id(mailed)]),
            ]
            try await office.blog.database.commit(BlogTransaction([.write(former, to: BlogSpaces.credentials)]))
            let text = try await office.mails(after: .hours(13), to: "mallory").map(\.body).joined()
            #expect(["the key?", "A scarf", "Side door"].map { text.ranges(of: $0).count } == [1, 1, 0])
        }
    }

    @Test("A new place comes first, and the same time is not called the former one")
    func place() async throws {
        try await TestPostOffice.use { office, choir in
            try await choir.change(as: choir.carol) { $0.place = "Church" }
            #expect(try await office.mails(to: "bob").first?.body.contains("19:00\n📍 Church\nBefore: Hall\n") == true)
        }
    }

    @Test("A move names the former time, also after a quick correction, and a reminder asks for a missing answer")
    func words() async throws {
        try await TestPostOffice.use { office, choir in
            for minutes in [30, 60] {
                try await choir.change(as: choir.carol) {
                    $0.start = EventTime(choir.start + .minutes(minutes), offsetMinutes: 60)
                }
            }
            let moved = try await office.mails(to: "bob")
            #expect(moved.map(\.subject) == ["Choir: Moved: Rehearsal, Tuesday, Mar 24, 2026, 20:00"])
            #expect(moved.first?.body.contains("20:00\nBefore: Tuesday, Mar 24, 2026, 19:00\n") == true)
            try await choir.answer(.coming, as: choir.bob)
            let reminders = try await office.mails(after: .days(19) + .hours(8)).filter {
                $0.to != "carol" && $0.subject.contains("Reminder")
            }
            #expect(reminders.sorted { $0.to < $1.to }.map { $0.body.contains("not answered") } == [false, true])
        }
    }
}
