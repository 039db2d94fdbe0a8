/// An action that narrows the access to an account, with everything that it ends.
///
/// The action's own transaction ends all of that: see `BlogTransaction.end`. `Tests/Access` fails for a case that it does not try.
package enum AccessEnd: CaseIterable, Sendable {
    /// It ends one session, which the caller names.
    case signOut
    case signOutEverywhere
    case newPassword
    /// An admin's link or an operator has set the password.
    case recovery
    /// The owner has just shown that they read their mail.
    case mailedRecovery
    case signOutByStaff
    case firstSecondFactor
    case secondFactorsReset
    case promotion
    case demotion
    case suspension
    case departure
    case deletion
    /// The end of a suspension, or a return. Earlier releases have left credentials to people who were out.
    case comeback
    /// The sessions stay, because one sign-in at the provider resumes them.
    case pause

    /// Nil if the change leaves the account's access as it is.
    package init?(from old: Account, to new: Account) {
        switch new.standing {
        case .deleted: self = .deletion
        case .suspended: self = .suspension
        case .left: self = .departure
        case .active where old.standing != .active: self = .comeback
        case .active where old.role != new.role: self = old.role < new.role ? .promotion : .demotion
        case .active: return nil
        }
    }

    package var sessions: [SessionRecord.Kind] {
        switch self {
        case .signOut, .pause: []
        // The other browsers have shown only the password, or one of them may be on a lost phone.
        case .firstSecondFactor, .secondFactorsReset: [.browser]
        // Keys carry their role.
        case .demotion: [.key]
        // Apps were authorized by a person with fewer rights, perhaps with a stolen password.
        case .promotion: [.application, .key]
        case .signOutEverywhere, .newPassword, .recovery, .mailedRecovery, .signOutByStaff, .suspension, .departure,
            .deletion, .comeback:
            [.browser, .application, .key]
        }
    }

    /// Whether the session that asks for the action stays.
    package var keepsOwnSession: Bool { [.signOutEverywhere, .newPassword, .firstSecondFactor].contains(self) }

    package var credentials: [AccountCredential.Kind] {
        func all(but kept: [AccountCredential.Kind]) -> [AccountCredential.Kind] {
            AccountCredential.Kind.allCases.filter { !kept.contains($0) }
        }
        // Like the password, these only identify the person. They open no session while the person is out.
        let proofs: [AccountCredential.Kind] = [.mailbox, .newMailbox, .passkey, .provider]
        switch self {
        case .signOut, .pause, .firstSecondFactor, .secondFactorsReset: return []
        case .demotion: return [.token]
        case .signOutEverywhere, .promotion: return [.unfinishedSignIn, .token]
        case .newPassword: return [.mailedPasswordLink, .mailedCode, .adminsPasswordLink, .unfinishedSignIn, .token]
        // No record tells which things the owner made, and which a thief.
        case .recovery: return all(but: [])
        case .mailedRecovery: return all(but: [.mailbox])
        // An admin's link is the way back in.
        case .signOutByStaff: return all(but: [.adminsPasswordLink])
        case .suspension, .departure, .deletion: return all(but: proofs)
        // The person may be signing in at this moment.
        case .comeback:
            return all(but: proofs + [.mailedPasswordLink, .mailedCode, .adminsPasswordLink, .unfinishedSignIn])
        }
    }

    /// Whether somebody else may have been in the account. The owner is told what has ended.
    package var isRecovery: Bool { [.recovery, .mailedRecovery, .signOutByStaff].contains(self) }

    /// Whether the person is no longer on the site.
    package var putsOut: Bool { [.suspension, .departure, .deletion].contains(self) }

    package var holdsScheduledPosts: Bool { isRecovery || self == .suspension || self == .departure }
}
