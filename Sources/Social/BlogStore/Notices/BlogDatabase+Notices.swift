import BlogModel
import Localization
import TupleSpace

extension BlogDatabase {
    /// Notifies a user, once for each rule, post or month.
    package func tell(_ name: AccountName, _ notice: AccountNotice) async throws {
        let record = notice.record(for: name)
        let (space, same) = (record.kind.space, record.template(ignoring: .counts, .detail))
        guard try await readAll(same, from: space).isEmpty else { return }
        try await commitUnlessChanged(
            BlogTransaction(
                [.absent(space: space, .init(same)), .write(record.fields, to: space, lease: AccountNotice.lease)],
                federating: .nothing))
    }

    /// Tells a member of something that is done already. So an error is only logged.
    package func tell(_ name: AccountName, of event: AccountEvent, key: UInt64? = nil, _ detail: Phrase? = nil) async {
        await log.attempt(to: "notify a member") {
            let record = AccountNotice.event(event, key: key ?? clock.now.milliseconds, detail: detail).record(
                for: name)
            let isNew = Transaction.Step.absent(space: record.kind.space, .init(record.template(ignoring: .detail)))
            try await commitUnlessChanged(BlogTransaction([isNew] + (await steps(toTell: name, record, event))))
        }
    }

    /// The steps by which a transaction tells a member of its own change, so that neither happens without the other.
    package func steps(toTell name: AccountName, of event: AccountEvent) async -> [Transaction.Step] {
        await steps(
            toTell: name, AccountNotice.event(event, key: clock.now.milliseconds, detail: nil).record(for: name), event)
    }

    private func steps(toTell name: AccountName, _ record: PersonalRecord, _ event: AccountEvent) async -> [Transaction
        .Step]
    {
        let notice = Transaction.Step.write(record.fields, to: record.kind.space, lease: AccountNotice.lease)
        guard let subject = event.mailSubject else { return [notice] }
        let letter = Letter(subject: subject, paragraphs: [event.phrase(Phrase(verbatim: ""))])
        return [notice] + (await steps(toMail: letter, to: name))
    }
}
