import Federation
import TupleSpace

/// All kinds of tuples that the microblog stores.
///
/// The deletion of an account and a restore go through this list. The tests' stores refuse any tuple that is missing from it, and
/// `docs/formats/records.md` is checked against it.
package enum Records {
    /// Posts come first, so that a deletion removes them before anything else.
    private static let layouts: [RecordShape] = [
        PostTuple.plainLayout.shape,
        PostTuple.layout.shape,
        DeletedPost.layout.shape,
        PictureRecord.layout.shape,
        PictureUse.shown.layout.shape,
        PictureUse.removed.layout.shape,
        Account.layout.shape,
        Applicant.layout.shape,
        Applicant.passwordLayout.shape,
        Invitation.layout.shape,
        Invitation.formerLayout.shape,
        ReplacedLink.layout.shape,
        SetupMark.layout.shape,
        Founding.layout.shape,
        SetupTurn.layout.shape,
        SignUpSetting.layout.shape,
        SessionRecord.layout.shape,
        EndedAccess.layout.shape,
        TokenRevocation.layout.shape,
        AuthorizationCode.layout.shape,
        PasswordRecord.layout.shape,
        PasswordLink.layout.shape,
        DataTicket.layout.shape,
        CalendarAddress.layout.shape,
        PendingSignInRecord.layout.shape,
        RecentSignIn.layout.shape,
        HeldFormRecord.layout.shape,
        SignInCode.layout.shape,
        ProviderSettings.layout.shape,
        ProviderSettings.markerLayout.shape,
        ProviderIdentity.layout.shape,
        ProviderVisit.layout.shape,
        SecretVersion.layout.shape,
        PostRemains.layout.shape,
        PollResult.layout.shape,
        NewsPause.layout.shape,
        TopicClosing.layout.shape,
        FollowersOnlyChange.layout.shape,
        IntroducedMember.layout.shape,
        ProgramSpacesMark.layout.shape,
        RestoreStage.layout.shape,
        SecondFactors.layout.shape,
        StaffFactorRule.layout.shape,
        StaffFactorRule.markerLayout.shape,
        UsedTicket.layout.shape,
        CodeAttempt.layout.shape,
        FactorRestoreMark.layout.shape,
        MailSettings.layout.shape,
        MailSettings.markerLayout.shape,
        Mailbox.layout.shape,
        Mailbox.unconfirmedLayout.shape,
        QueuedMail.layout.shape,
        QueuedMail.failedLayout.shape,
        UsedMailQuota.layout.shape,
        MailMarker.layout.shape,
        QueuedMail.newsLayout.shape,
        MailedNews.layout.shape,
        MailPause.layout.shape,
        NewsMailStart.layout.shape,
        MailTexts.layout.shape,
        Mailbox.applicantLayout.shape,
        PasswordRequest.layout.shape,
        SiteAccess.layout.shape,
        SiteAccess.copyLayout.shape,
        Announcement.layout.shape, Announcement.postLayout.shape,
        Backup.layout.shape,
        Backup.lostLayout.shape,
        Backup.problemLayout.shape,
        PlaceRecord.layout.shape,
        AcceptedRisk.layout.shape,
        BackupPlan.layout.shape,
        ExpiringCertificate.layout.shape,
        ToldProblem.layout.shape,
        AnsweredHeartbeat.layout.shape,
        OrderAttempts.layout.shape,
        SharedCertificate.layout.shape,
        PostponedPush.layout.shape,
        PushProblem.layout.shape,
        SealedKey.layout.shape,
        PreviewChoice.layout.shape,
        Site.layout.shape,
        Site.privacyLayout.shape,
        ServedAddress.layout.shape,
        SiteLook.accentLayout.shape,
        FirstStep.layout.shape,
        SpamRules.layout.shape,
        RefusedPost.layout.shape,
        GroupProfile.layout.shape, GroupCreation.layout.shape,
        KeptGroup.layout.shape, KeptMember.layout.shape,
        SiteOrigin.layout.shape,
        UndoneAction.layout.shape,
        FoundBackups.layout.shape,
        RestoredTokenList.layout.shape,
        ClusterSecret.layout.shape,
        LimitedSpaceMark.layout.shape,
        TimeProbe.layout.shape,
        RebuildRequest.layout.shape,
        AuditRecord.layout.shape,
        AutoDeletionHorizon.layout.shape,
        CollectionRefusal.layout.shape,
        CollectionUpdate.layout.shape,
        GroupChoice.layout.shape,
        GroupPin.layout.shape,
        GroupWelcome.layout.shape,
        TopicNewsMark.layout.shape,
        OldLink.layout.shape,
        OldLink.trustLayout.shape,
        ImportRecords.row.shape, ImportRecords.run.shape,
        ChallengeResponse.layout.shape,
        Report.layout.shape,
        Report.resolvedLayout.shape,
        ReportedPost.layout.shape,
        Decision.layout.shape,
        ModeratorNote.layout.shape,
        ForwardedReport.layout.shape,
        ReportAssignment.layout.shape,
        FederationSetting.layout.shape,
        AccountReview.held.layout.shape,
        AccountReview.released.layout.shape,
        RuleImport.partLayout.shape,
        RuleImport.confirmedLayout.shape,
        BlocklistSubscription.Version.layout.shape,
        BlocklistSubscriptions.layout.shape,
        GrantedApproval.layout.shape,
        OutboxEntry.layout.shape,
        HostRecord.layout.shape,
        LateRecord.layout.shape,
        ReachedRecord.layout.shape,
        SettledRecord.layout.shape,
        HeardRecord.layout.shape,
        RefusalRecord.layout.shape,
        DeferredActivity.layout.shape,
        RemotePerson.layout.shape,
        RemoteFollow.layout.shape,
        SentID.layout.shape,
        HostRule.layout.shape,
        Relay.layout.shape,
        FederationKey.layout.shape,
        FormerFederationKey.layout.shape,
        KeyHandover.layout.shape,
        FederationMark.layout.shape,
        AwaitedParent.layout.shape,
        UndoRecord.layout.shape,
        LastSweep.layout.shape,
        LeasesRemoved.layout.shape,
        MissingRedirect.layout.shape,
    ]

    package static let all: [RecordShape] = [
        layouts, TopicRight.shapes, FactKind.allCases.map(\.shape), PersonalRecord.Kind.allCases.map(\.shape),
        ClaimKind.allCases.map(\.shape), GroupMark.allCases.map(\.shape),
    ].flatMap { $0 }

    private static let bySpace = Dictionary(grouping: all, by: \.space)

    private static let ownedSpaces = Fact.arities.map(\.space)
    private static let ownedByTag = Dictionary(grouping: all.filter { ownedSpaces.contains($0.space) }, by: \.tag)

    /// The declaration that limits a tuple; nil for an unknown kind. In `own` and `relations` the tag decides, as it does for `Fact`.
    static func shape(of fields: [Value], in space: String) -> RecordShape? {
        guard ownedSpaces.contains(space) else { return bySpace[space]?.first { $0.matches(fields) } }
        return (3...5).contains(fields.count) ? ownedByTag[fields.first?.text]?.first : nil
    }

    /// Whether a tuple is larger than its kind may be. For a small tuple, this looks nothing up.
    package static func isOversized(_ fields: [Value], in space: String) -> Bool {
        fields.encodedBytes > RecordLimits.Size.tiny.rawValue
            && shape(of: fields, in: space)?.isOversized(fields) == true
    }

    /// Refuses steps that write an oversized record of the servers. `RecordRule` covers those of members.
    package static func checkSizes(of steps: [Transaction.Step]) throws(Failure) {
        for case .write(let space, let tuple, _) in steps where !ownedSpaces.contains(space) {
            let fields = tuple.knownFields
            guard isOversized(fields, in: space), let shape = shape(of: fields, in: space) else { continue }
            throw Failure(
                .tupleTooLarge,
                "The record \(shape) has \(fields.encodedBytes) bytes; the limit is \(shape.limits.size.rawValue).")
        }
    }

    /// The tuples that an operation writes to the microblog's spaces without a declared layout, as text.
    package static func undeclaredTuples(in operation: Operation) -> [String] {
        var written: [(space: String, fields: [Value])] = []
        if case .write(let space, let tuple) = operation { written.append((space, tuple.fields)) }
        if case .statement(let transaction) = operation {
            for case .write(let space, let tuple, _) in transaction.alternatives.flatMap(\.steps) {
                written.append((space, tuple.knownFields))
            }
        }
        return written.filter { space, fields in bySpace[space]?.contains { $0.matches(fields) } == false }
            .map { "\($0.fields) in \($0.space)" }
    }
}

extension Transaction.TupleExpression {
    /// Servers compute only ids, so null can stand for those fields.
    package var knownFields: [Value] { fields.map { if case .value(let value) = $0 { value } else { .null } } }
}
