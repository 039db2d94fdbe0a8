import Localization

/// A feature of the microblog that servers of an earlier release would drop, ignore or misread. It is usable once the
/// cluster has reached its feature level.
package enum Feature: Sendable {
    case limitedPosts
    case notificationNumbers
    case federation, followerApprovals
    case accountDomains, announcements, autoDeletion, blocklists, closedSites, customEmoji, decisions,
        hostsWithoutLeases, longImportBatches, longPosts, mail, membersOnlyPosts, privacyText, relays, remoteConsent,
        remotePins, remotePolls, reportHistory, richPosts, safeguardsInLatestState, secondFactors, signUpApprovals,
        siteLook, spamRules, verifiedLinks, video
    case filesInThreads, followersOnlyNotice, mailPlaceholders, maskedFormSecrets, publicRuleDetails, reopenedReports,
        rightsInLatestState, sealedPushTokens, secretVersions
    case backgroundImports, collectionMarks, events, kindsInLatestState, replacedRules, sentIDs
    case boostApprovals, chargedWrites, droppingHiddenTuples, storedAudiences
    case groups, logIndexInLatestState
    case answersDuringEvents, copiedLog, calendarAddresses, pdfAttachments, weeklyEvents
    case announcedPosts, eventCorrections, eventNews, groupLinks, newsMail, ownersOfPosts, postsToAllMembers,
        unconfirmedMembers
    case eventsOfGroups, newsForListeners

    package var level: UInt32 {
        switch self {
        case .limitedPosts: 6
        case .notificationNumbers: 7
        case .federation, .followerApprovals: 8
        case .accountDomains, .announcements, .autoDeletion, .blocklists, .closedSites, .customEmoji, .decisions,
            .hostsWithoutLeases, .longImportBatches, .longPosts, .mail, .membersOnlyPosts, .privacyText, .relays,
            .remoteConsent, .remotePins, .remotePolls, .reportHistory, .richPosts, .safeguardsInLatestState,
            .secondFactors, .signUpApprovals, .siteLook, .spamRules, .verifiedLinks, .video:
            9
        case .filesInThreads, .followersOnlyNotice, .mailPlaceholders, .maskedFormSecrets, .publicRuleDetails,
            .reopenedReports, .rightsInLatestState, .sealedPushTokens, .secretVersions:
            10
        case .backgroundImports, .collectionMarks, .events, .kindsInLatestState, .replacedRules, .sentIDs: 11
        case .boostApprovals, .chargedWrites, .droppingHiddenTuples, .storedAudiences: 11
        case .groups, .logIndexInLatestState: 11
        case .answersDuringEvents, .copiedLog, .calendarAddresses, .pdfAttachments, .weeklyEvents: 12
        case .announcedPosts, .eventCorrections, .eventNews, .groupLinks, .newsMail, .ownersOfPosts, .postsToAllMembers,
            .unconfirmedMembers:
            12
        case .eventsOfGroups, .newsForListeners: 13
        }
    }

    package var refusal: BlogError {
        switch self {
        case .limitedPosts:
            BlogError(
                .notReady,
                "Until all servers of this cluster are upgraded, everybody can read every post, so posts cannot be limited to some people."
            )
        case .followerApprovals: BlogError(.invalid, "A server runs an earlier version. Upgrade all servers first.")
        default: BlogError(.notReady, "This works once all servers of this site have been updated.")
        }
    }
}
