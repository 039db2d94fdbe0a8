import BlogModel
import SMTP
import TupleSpace

/// One pass over the queue. It orders the mails, and decides whose fault each refusal is. It owns no clock and sends nothing.
///
/// Few replies say whether the mail or the site's account is at fault. So after a refusal it tries a different mail. If that is refused, too, the
/// queue pauses. Otherwise the first mail is set aside. It is not given up yet, because a limit may have ended just between the two.
/// If no other mail is left after a refused recipient, the site's own address takes its place.
struct MailRound {
    struct Refusal: Equatable {
        var mail: QueuedMail
        var failure: SMTPFailure
        /// The address to which the mail was sent.
        var address: String

        /// Whether another mail may be refused for the same reason, although the mail server works.
        func mayConcern(_ other: QueuedMail) -> Bool {
            other.name == mail.name || failure.cause == .content && other.isCopy(of: mail)
        }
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
    /// So many refusals end the turn of the mails that were set aside. Each costs a login.
    private static let refusalsInTurn = 3
    /// A mail that was set aside gets its last attempt only after so many others, and at this age.
    private static let (attemptsBeforeLast, ageAtLast) = (3, TimeSpan.hours(1))
    /// This keeps a transaction within `Limits.steps`.
    private static let bundlesAtOnce = 50

    let now: WallTime
    /// Whether the last mail that was tried among those set aside has been accepted; nil if none was tried.
    private(set) var isRetryAccepted: Bool?
    /// Whether a mail was set aside that must not wait as long as those that have been refused for hours.
    private(set) var needsEarlyRetry = false
    private var refusedRetries = 0
    /// The next mail is the last.
    private var waiting: [QueuedMail]
    /// The refusals since the last accepted mail.
    private var refusals: [Refusal] = []
    private var outage: SMTPFailure?
    /// The news of the accepted mails.
    private var accepted: Set<NotificationID?> = []
    private var wasLastAccepted = false
    /// Whether the queue is paused, and no mail was accepted yet.
    private var isProbing: Bool
    /// The mail that ends if it is refused, and the next one accepted.
    private var onTrial: UInt64?
    /// The people whose address the mail server has refused while it took others.
    private var suspects: Set<AccountName>

    /// - Parameters:
    ///   - retries: whether the mails that were set aside have their turn.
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
        func turn(_ mail: QueuedMail) -> (Int, Int, Int) {
            (mail.attempts, mail.problem?.isPermanent == true ? 1 : 0, mail.isCancellation ? 0 : 1)
        }
        var aside = mails.filter(\.isSetAside).sorted { turn($0) > turn($1) }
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

    /// Takes over what the round before has accepted, because a round may end after any mail.
    mutating func follow(_ previous: MailRound) {
        (accepted, wasLastAccepted) = (previous.accepted, previous.wasLastAccepted)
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
        func rank(_ mail: QueuedMail) -> (Int, Int, Int, WallTime) {
            (isUnrelated(mail) ? 1 : 0, mail.attempts == 0 && isForOther(mail) ? 1 : 0, -mail.attempts, mail.time)
        }
        return waiting.indices.max { rank(waiting[$0]) < rank(waiting[$1]) }
    }

    private func isForOther(_ mail: QueuedMail) -> Bool {
        !suspects.contains(mail.name) && !refusals.contains { $0.mail.name == mail.name }
    }

    /// Whether nothing speaks against a mail, if the mail server works.
    private func isUnrelated(_ mail: QueuedMail) -> Bool {
        mail.attempts == 0 && !suspects.contains(mail.name) && !refusals.contains { $0.mayConcern(mail) }
    }

    /// Lets mails have another attempt in this round.
    mutating func putBack(_ mails: some Sequence<QueuedMail>) { waiting += mails.reversed() }

    mutating func noteAcceptance(of mail: QueuedMail) -> [Verdict] {
        if mail.isSetAside { isRetryAccepted = true }
        (isProbing, wasLastAccepted) = (false, true)
        accepted.insert(mail.news)
        return exchange(&refusals, with: []).flatMap { refusal in
            let (failure, isLast) = (refusal.failure, refusal.mail.number == onTrial && refusal.failure.isPermanent)
            guard failure.blamesMail || isLast else { return setAsideWithCopies(refusal) }
            return [.ends(refusal, isAddressDead: failure.cause == .deadAddress || failure.suggestsDeadAddress)]
        }
    }

    mutating func note(_ refusal: Refusal) -> [Verdict] {
        let (mail, cause) = (refusal.mail, refusal.failure.cause)
        let followsAcceptance = exchange(&wasLastAccepted, with: false)
        guard !mail.isTest else { return [.ends(refusal, isAddressDead: false)] }
        switch cause {
        case .refused: refusals.append(refusal)
        case .recipient, .content:
            if mail.isSetAside, mail.number != onTrial {
                (isRetryAccepted, refusedRetries) = (false, refusedRetries + 1)
                let isOver = refusedRetries >= Self.refusalsInTurn
                waiting.removeAll { $0.isSetAside && (isOver || refusal.mayConcern($0)) }
                return [setAside(refusal)]
            }
            if !mail.isSetAside, cause == .recipient, suspects.contains(mail.name) { return [setAside(refusal)] }
            // It was refused both before and after the mails that were accepted.
            if !mail.isSetAside, mail.attempts > 0, followsAcceptance, blamesText(refusal) {
                return setAsideWithCopies(refusal)
            }
            refusals.append(refusal)
        case .deadAddress:
            refusals.append(refusal)
            waiting.removeAll { $0.name == mail.name }
        case .noLibrary, .connection, .encryption, .certificate, .login, .sender, .other: outage = refusal.failure
        }
        return []
    }

    /// Whether the round ends with refusals that may concern single addresses, and no mail for anybody else is left.
    var needsOwnAddress: Bool {
        outage == nil && refusals.count < Self.mostRefusals && refusals.contains(where: mayConcernAddress)
            && !waiting.contains { !$0.isSetAside && isForOther($0) }
    }

    /// Whether mails would end although no later one was accepted.
    var hasUnprovenBlame: Bool { refusals.contains(where: \.failure.blamesMail) }

    /// A server may take its own addresses and no others. So several refused people pause the queue, unless mail has just been accepted.
    private func mayConcernAddress(_ refusal: Refusal) -> Bool {
        let people = Set(refusals.map(\.mail.name)).union(refusal.failure.blamesMail ? [] : suspects)
        guard people.count < (accepted.isEmpty ? 2 : Self.mostRefusals) else { return false }
        return refusal.failure.blamesMail || refusal.failure.mayBlameAddress
    }

    /// The mail server would take a mail to the site's own address, so it does not refuse all recipients.
    /// - Parameter trustsReplies: whether to accept the unproven blame.
    mutating func noteOwnAddress(trustingReplies trustsReplies: Bool) -> [Verdict] {
        let settled = refusals.filter { mayConcernAddress($0) && (trustsReplies || !$0.failure.blamesMail) }
        refusals.removeAll(where: settled.contains)
        return settled.map {
            $0.failure.blamesMail ? .ends($0, isAddressDead: $0.failure.cause == .deadAddress) : setAside($0)
        }
    }

    /// - Returns: also the failure that pauses the queue, and whether no other mail was left to try.
    func end() -> (verdicts: [Verdict], pause: (failure: SMTPFailure, awaitsOtherMail: Bool)?) {
        let verdicts: [Verdict] = refusals.map { .waits(Self.tried($0)) }
        if let outage { return (verdicts, (outage, false)) }
        let last = refusals.last { $0.failure.blamesMail || !$0.mail.isSetAside }
        let hasOther = waiting.contains(where: isUnrelated)
        return (verdicts, last.map { (SMTPFailure(.other, $0.failure.detail), !hasOther) })
    }

    /// Whether the text may be at fault, because no copy of it was accepted. Cancellations keep their place and rather pause the queue.
    private func blamesText(_ refusal: Refusal) -> Bool {
        let mail = refusal.mail
        return refusal.failure.mayBlameText && mail.news != nil && !mail.isCancellation && !accepted.contains(mail.news)
    }

    /// The other copies of a refused text would pause the queue again.
    private mutating func setAsideWithCopies(_ refusal: Refusal) -> [Verdict] {
        guard blamesText(refusal) else { return [setAside(refusal)] }
        let isCopy = { (mail: QueuedMail) in !mail.isSetAside && mail.isCopy(of: refusal.mail) }
        let copies = waiting.filter(isCopy).map { Refusal(mail: $0, failure: refusal.failure, address: "") }
        waiting.removeAll(where: isCopy)
        return ([refusal] + copies).map { setAside($0) }
    }

    private static func tried(_ refusal: Refusal) -> QueuedMail {
        var mail = refusal.mail
        (mail.attempts, mail.problem) = (mail.attempts + 1, MailProblem(refusal.failure))
        return mail
    }

    private mutating func setAside(_ refusal: Refusal) -> Verdict {
        var mail = Self.tried(refusal)
        if mail.isSetAside, now > mail.time + .days(BlogLimits.mailDays) { return .ends(refusal, isAddressDead: false) }
        if !mail.isSetAside, mail.isCancellation || !suspects.contains(mail.name) { needsEarlyRetry = true }
        if refusal.failure.cause == .recipient { suspects.insert(mail.name) }
        // The attempts during a pause were not its fault.
        if !mail.isSetAside { (mail.isSetAside, mail.attempts) = (true, 1) }
        return .waits(mail)
    }
}

extension QueuedMail {
    /// Whether both mails tell of the same news.
    fileprivate func isCopy(of other: QueuedMail) -> Bool { news != nil && news == other.news }
}
