import ByteCoding
import SMTP
import TestIDs
import Testing
import TupleSpace

@testable import BlogModel
@testable import BlogOperations

@Suite("A round of mails")
struct MailRoundTests {
    /// Runs rounds, with five minutes after each.
    /// - Returns: the numbers of the accepted mails, and of those that were given up.
    private func run(_ count: Int, rounds: Int = 300, _ reply: (QueuedMail, WallTime) -> SMTPFailure?) -> (
        sent: Set<UInt64>, ended: Set<UInt64>
    ) {
        var (now, isPaused) = (WallTime.epoch, false)
        var queue = (0..<UInt64(count)).map {
            QueuedMail(name: AccountName("m\($0)"), number: $0, address: "", subject: "", time: now)
        }
        var (sent, ended) = (Set<UInt64>(), Set<UInt64>())
        func apply(_ verdicts: [MailRound.Verdict]) {
            for verdict in verdicts {
                switch verdict {
                case .waits(let mail): queue = queue.map { $0.number == mail.number ? mail : $0 }
                case .ends(let refusal, _): ended.insert(refusal.mail.number)
                }
            }
        }
        for _ in 0..<rounds where !queue.isEmpty {
            var round = MailRound(queue, isPaused: isPaused, retries: true, isRested: true, at: now)
            while let mail = round.next().first {
                now = now + .seconds(1)
                if let failure = reply(mail, now) {
                    apply(round.note(.init(mail: mail, failure: failure, address: "")))
                } else {
                    sent.insert(mail.number)
                    apply(round.noteAcceptance(of: mail))
                }
            }
            let own = QueuedMail(name: "club", number: .max, address: "", subject: "", time: now)
            if round.needsOwnAddress, reply(own, now) == nil { apply(round.noteOwnAddress(trustingReplies: true)) }
            let end = round.end()
            apply(end.verdicts)
            queue.removeAll { sent.contains($0.number) || ended.contains($0.number) }
            (now, isPaused) = (now + .minutes(5), end.pause != nil)
        }
        return (sent, ended)
    }

    @Test("sends every good mail past bad ones, a block and a rate limit", arguments: 1...400 as ClosedRange<UInt64>)
    func anyProvider(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let count = Int.random(in: 1...40, using: &random)
        let bad = Set((0..<UInt64(count)).filter { _ in Int.random(in: 0..<8, using: &random) == 0 })
        let block = (Int.random(in: 0...count, using: &random), TimeSpan.hours(Int.random(in: 0...6, using: &random)))
        let spacing = TimeSpan.seconds(Int.random(in: 0...3, using: &random))
        let failure = SMTPFailure(seed % 2 == 0 ? .recipient : .content, "550 no")
        var (accepted, free) = (0, WallTime.epoch)
        let result = run(count) { mail, now in
            guard !bad.contains(mail.number), now >= free else { return failure }
            guard mail.name != "club" else { return nil }
            accepted += 1
            free = now + (accepted == block.0 ? block.1 : spacing)
            return nil
        }
        #expect(result.sent.count == count - bad.count)
        #expect(result.ended.isSubset(of: bad))
    }

    @Test("gets past many dead addresses in a row") func deadRow() {
        let result = run(30) { mail, _ in
            (5..<25).contains(mail.number) ? nil : SMTPFailure(.deadAddress, "550 5.1.1 no")
        }
        #expect(result.sent.count == 20 && result.ended.count >= 5)
    }

    @Test(
        "sets the copies of a text aside only if the reply may concern the text, and never a cancellation's",
        arguments: [("554 5.7.1 spam", false, 3), ("550 5.4.5 over the limit", false, 1), ("554 5.7.1 spam", true, 1)])
    func copies(reply: String, isCancellation: Bool, setAside: Int) throws {
        let mails = (0..<4 as Range<UInt64>).map { number in
            var mail = QueuedMail(
                name: AccountName("m\(number)"), number: number, address: "", subject: "",
                time: .epoch + .seconds(number))
            (mail.news, mail.isCancellation) =
                number < 3 ? (NotificationID(TupleID(1)), isCancellation) : (NotificationID(TupleID(2)), false)
            return mail
        }
        var round = MailRound(mails, isPaused: false, retries: false, isRested: true, at: .epoch)
        let first = try #require(round.next().first)
        _ = round.note(.init(mail: first, failure: SMTPFailure(.content, reply), address: ""))
        let other = try #require(round.next().first)
        #expect(other.number == 3)
        #expect(round.noteAcceptance(of: other).count == setAside)
    }

    @Test("sends the good mails at once, although every second address is deferred") func deferred() {
        #expect(
            run(12, rounds: 1) { mail, _ in mail.number / 3 % 2 == 0 ? SMTPFailure(.recipient, "450 later") : nil }.sent
                .count == 6)
    }

    @Test(
        "believes one reply that blames its mail, but no server that blames all", arguments: [(1, 1), (2, 0), (30, 0)],
        [SMTPFailure.Cause.deadAddress, .refused])
    func blame(mails: (count: Int, ended: Int), cause: SMTPFailure.Cause) {
        #expect(
            run(mails.count) { mail, _ in mail.name == "club" ? nil : SMTPFailure(cause, "550 no") }.ended.count
                == mails.ended)
        #expect(run(mails.count) { _, _ in SMTPFailure(cause, "550 no") }.ended.isEmpty)
    }
}
