import BlogModel
import SMTP
import TupleSpace

/// One pass over the queue. It orders the mails, and decides whose fault each refusal is. It owns no clock and sends nothing.
///
/// Few replies say whether the mail or the site's account is at fault. So after a refusal it tries a different mail. If that is refused, too, the
/// queue pauses. Otherwise the first mail is set aside. It is not given up yet, because a limit may have ended just between the two.
struct MailRound {
    struct Refusal: Equatable {
        var mail: QueuedMail
        var failure: SMTPFailure
        /// The address to which the mail was sent.
        var address: String
    }

    enum Verdict: Equatable {
        /// The mail stays in the queue, with these changes.
        case waits(QueuedMail)
        case ends(Refusal, isAddressDead: Bool)
    }

    /// So many refusals in a row pause the queue, whatever they say. A server that knows none of the addresses is the wrong server.
    private static let mostRefusals = 5
    /// The same for unclear refusals of the content, or during a pause. Several bad addresses can come in a row.
    private static let unclearRefusals = 2
    /// A mail that was set aside gets its last attempt only after so many others, and at this age.
    private static let (attemptsBeforeLast, ageAtLast) = (3, TimeSpan.hours(1))
    /// This keeps a transaction within `Limits.steps`.
    private static let bundlesAtOnce = 50

    let now: WallTime
    /// Whether the last mail that was tried among those set aside has been accepted; nil if none was tried.
    private(set) var isRetryAccepted: Bool?
    /// The next mail is the last.
    private var waiting: [QueuedMail]
    /// The refusals since the last accepted mail.
    private var refusals: [Refusal] = []
    private var outage: SMTPFailure?
    /// Whether the queue is paused, and no mail was accepted yet.
    private var isProbing: Bool
    /// The mail that ends if it is refused, and the next one accepted.
    private var onTrial: UInt64?
    /// The people whose address the mail server has refused while it took others.
    private var suspects: Set<AccountName>

    /// - Parameters:
    ///   - retries: whether the mails that were set aside have their turn. The first refusal ends that turn.
    ///   - isRested: whether this is the first round on a connection, so that no earlier mail has used up a rate limit.
    init(_ mails: [QueuedMail], isPaused: Bool, retries: Bool, isRested: Bool, at now: WallTime) {
        (self.now, isProbing) = (now, isPaused)
        func rank(_ mail: QueuedMail) -> (Int, Int, WallTime) {
            let rank =
                switch mail {
                case _ where mail.isTest: 0
                // Somebody waits for this link.
                case _ where mail.placeholder != nil && mail.attempts == 0 && now < mail.time + .minutes(1): 1
                case _ where mail.isCancellation: 2
                case _ where mail.attempts > 0: 3
                case _ where mail.news == nil: 4
                default: mail.bundle.map { $0.kind == .hourly ? 6 : 7 } ?? 5
                }
            return (rank, mail.attempts > 0 ? 0 : 1, mail.time)
        }
        var aside = mails.filter(\.isSetAside).sorted { $0.attempts > $1.attempts }
        suspects = Set(aside.filter { $0.problem?.isOfRecipient == true }.map(\.name))
        waiting = mails.filter { !$0.isSetAside }.sorted { rank($0) > rank($1) }
        let ripe = aside.firstIndex {
            $0.attempts >= Self.attemptsBeforeLast && now >= $0.time + Self.ageAtLast && $0.problem?.isPermanent == true
        }
        if let ripe, isRested, !isPaused, !waiting.isEmpty {
            onTrial = aside[ripe].number
            waiting.append(aside.remove(at: ripe))
        } else if waiting.count > 1, waiting[0].attempts > 0, !waiting.contains(where: \.isCancellation) {
            // A refused mail needs another one behind it, or nobody would ever learn whose fault it is.
            waiting.append(waiting.removeFirst())
        }
        // Their refusals say nothing of the provider, so they alone cannot be a probe.
        if retries, !isPaused || !waiting.isEmpty { waiting.insert(contentsOf: aside, at: 0) }
    }

    var count: Int { waiting.count }

    /// Whether no refusal awaits its verdict. Only then may the round end early.
    var isSettled: Bool { refusals.isEmpty && outage == nil }

    /// Whether the next mails are so many, and so free of suspicion, that several may go at once.
    func hasFreshMails(_ count: Int) -> Bool {
        waiting.count >= count && !waiting.suffix(count).contains(where: \.isSetAside)
    }

    private var unclear: [Refusal] { refusals.filter { !$0.failure.blamesMail } }

    private var isStopped: Bool {
        outage != nil || refusals.count >= Self.mostRefusals
            || unclear.count { isProbing || $0.failure.cause == .content } >= Self.unclearRefusals
    }

    /// The next mail, with the same person's other bundles that go in it; empty at the end of the round.
    mutating func next() -> [QueuedMail] {
        guard !isStopped else { return [] }
        guard unclear.isEmpty, refusals.count + 1 < Self.mostRefusals else {
            return mostDifferent().map { [waiting.remove(at: $0)] } ?? []
        }
        guard let mail = waiting.popLast() else { return [] }
        guard let kind = mail.bundle?.kind, !mail.isSetAside else { return [mail] }
        let others = waiting.indices.reversed().filter {
            waiting[$0].name == mail.name && waiting[$0].bundle?.kind == kind && !waiting[$0].isSetAside
        }
        return [mail] + others.prefix(Self.bundlesAtOnce).map { waiting.remove(at: $0) }
    }

    /// The newest mail is the least likely to have the refused content. Mails that were tried take turns.
    private func mostDifferent() -> Int? {
        func rank(_ mail: QueuedMail) -> (Int, Int, WallTime) {
            (mail.attempts == 0 && isForOther(mail) ? 1 : 0, -mail.attempts, mail.time)
        }
        return waiting.indices.max { rank(waiting[$0]) < rank(waiting[$1]) }
    }

    private func isForOther(_ mail: QueuedMail) -> Bool {
        !suspects.contains(mail.name) && !refusals.contains { $0.mail.name == mail.name }
    }

    /// Lets mails have another attempt in this round.
    mutating func putBack(_ mails: some Sequence<QueuedMail>) { waiting += mails.reversed() }

    mutating func noteAcceptance(of mail: QueuedMail) -> [Verdict] {
        if mail.isSetAside { isRetryAccepted = true }
        isProbing = false
        return exchange(&refusals, with: []).map { refusal in
            let (failure, isLast) = (refusal.failure, refusal.mail.number == onTrial && refusal.failure.isPermanent)
            guard failure.blamesMail || isLast else { return setAside(refusal) }
            return .ends(refusal, isAddressDead: failure.cause == .deadAddress || failure.suggestsDeadAddress)
        }
    }

    mutating func note(_ refusal: Refusal) -> [Verdict] {
        let (mail, cause) = (refusal.mail, refusal.failure.cause)
        guard !mail.isTest else { return [.ends(refusal, isAddressDead: false)] }
        switch cause {
        case .refused: refusals.append(refusal)
        case .recipient, .content:
            if mail.isSetAside, mail.number != onTrial {
                isRetryAccepted = false
                waiting.removeAll(where: \.isSetAside)
                return [setAside(refusal)]
            }
            if !mail.isSetAside, cause == .recipient, suspects.contains(mail.name) { return [setAside(refusal)] }
            refusals.append(refusal)
        case .deadAddress:
            refusals.append(refusal)
            waiting.removeAll { $0.name == mail.name }
        case .noLibrary, .connection, .encryption, .certificate, .login, .sender, .other: outage = refusal.failure
        }
        return []
    }

    /// Whether the round ends with replies that blame their mails, although no later mail shows that the server takes any.
    var hasUnprovenBlame: Bool {
        outage == nil && refusals.count < Self.mostRefusals && refusals.contains(where: \.failure.blamesMail)
    }

    /// - Parameter trustsReplies: whether to accept the unproven blame.
    /// - Returns: also the failure that pauses the queue, and whether no other mail was left to try.
    func end(trustingReplies trustsReplies: Bool) -> (
        verdicts: [Verdict], pause: (failure: SMTPFailure, awaitsOtherMail: Bool)?
    ) {
        let trustsReplies = trustsReplies && hasUnprovenBlame
        let verdicts: [Verdict] = refusals.map {
            trustsReplies && $0.failure.blamesMail
                ? .ends($0, isAddressDead: $0.failure.cause == .deadAddress) : .waits(Self.tried($0))
        }
        if let outage { return (verdicts, (outage, false)) }
        let hasOther = waiting.contains { $0.attempts == 0 && isForOther($0) }
        let last = refusals.last { $0.failure.blamesMail ? !trustsReplies : !$0.mail.isSetAside }
        return (verdicts, last.map { (SMTPFailure(.other, $0.failure.detail), !hasOther) })
    }

    private static func tried(_ refusal: Refusal) -> QueuedMail {
        var mail = refusal.mail
        (mail.attempts, mail.problem) = (mail.attempts + 1, MailProblem(refusal.failure))
        return mail
    }

    private mutating func setAside(_ refusal: Refusal) -> Verdict {
        var mail = Self.tried(refusal)
        if mail.isSetAside, now > mail.time + .days(BlogLimits.mailDays) { return .ends(refusal, isAddressDead: false) }
        if refusal.failure.cause == .recipient { suspects.insert(mail.name) }
        // The attempts during a pause were not its fault.
        if !mail.isSetAside { (mail.isSetAside, mail.attempts) = (true, 1) }
        return .waits(mail)
    }
}
