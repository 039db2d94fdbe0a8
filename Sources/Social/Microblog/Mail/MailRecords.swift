/// One mail that counts against a `MailQueue.Quota`, until its lease ends.
enum UsedMailQuota {
    enum Column: CaseIterable { case user, kind, number }
    static let layout = RecordLayout<Column>(
        "mail quota", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .fromBackup)
}

/// The newest item of a kind, such as a report, about which a moderator got a mail.
enum MailMarker {
    enum Column: CaseIterable { case user, kind, newest }
    static let layout = RecordLayout<Column>(
        "mail marker", in: BlogSpaces.credentials, limits: .servers(.tiny, .onePer("account and kind")),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .fromBackup)
}

/// The name or address that somebody entered to get a password link, sealed by `MailSeal`.
enum PasswordRequest {
    enum Column: CaseIterable { case sealed }
    static let layout = RecordLayout<Column>(
        "password request", in: BlogSpaces.credentials,
        limits: .servers(.large, .atMost(BlogLimits.waitingMails, per: "site")), onAccountDeletion: .unaffected,
        afterRestore: .dropped)
}
