import Localization
import RecordCoding
import TupleSpace

/// A way into an account, or into what its owner may do, besides the password and the sessions.
///
/// The page *Devices* lists these, and `AccessEnd` says what ends them. `CredentialTests` fails for a stored record that holds a
/// secret and has no kind here.
package struct AccountCredential: Sendable {
    package enum Kind: CaseIterable, Sendable {
        /// Whoever reads the mailbox can sign in.
        case mailbox
        case newMailbox
        case mailedPasswordLink
        /// The digits in the same mail.
        case mailedCode
        /// An admin has made this link for the account.
        case adminsPasswordLink
        /// The account has made this link for somebody else.
        case passwordLinkForOthers
        /// An invitation or a group's link that the account has made.
        case invitation
        case calendarAddress
        /// An app's code, or a sign-in that waits for its second factor.
        case unfinishedSignIn
        case passkey
        /// The link to a person at the site's provider.
        case provider
        /// A token that an operator has made for the account.
        case token

        /// The records that hold this kind. Tokens are in the cluster's own table.
        package var records: [RecordShape] {
            switch self {
            case .mailbox: [Mailbox.layout.shape]
            case .newMailbox: [Mailbox.unconfirmedLayout.shape]
            case .mailedPasswordLink, .adminsPasswordLink, .passwordLinkForOthers: [PasswordLink.layout.shape]
            case .invitation: [Invitation.layout.shape, Invitation.formerLayout.shape]
            case .calendarAddress: [CalendarAddress.layout.shape]
            case .unfinishedSignIn: [AuthorizationCode.layout.shape, PendingSignInRecord.layout.shape]
            case .passkey: [SecondFactors.layout.shape]
            case .mailedCode: [SignInCode.layout.shape]
            case .provider: [ProviderIdentity.layout.shape]
            case .token: []
            }
        }

        /// Finds an account's tuples of this kind. Those of the links that are not mailed find mailed links, too.
        package func templates(of name: AccountName) -> [(template: Template, space: String)] {
            let links = PasswordLink.layout
            switch self {
            case .mailedPasswordLink: return [(links.template([.user: .name(name), .maker: .name(name)]), links.space)]
            case .passwordLinkForOthers: return [(links.template([.maker: .name(name)]), links.space)]
            // Their record has the other second factors, too.
            case .passkey: return []
            default: return records.flatMap { $0.removals(of: name) }
            }
        }

        /// Whether a tuple that `templates` has found is of this kind, and still lets somebody in.
        package func isUsable(_ stored: StoredTuple, _ clock: BlogClock) -> Bool {
            switch self {
            case .adminsPasswordLink, .passwordLinkForOthers:
                PasswordLink.layout.row(stored).map { $0[.user] != $0[.maker] } ?? false
            case .invitation: Invitation(stored, clock)?.isUsedUp == false
            default: true
            }
        }

        /// Tells the account's owner what a recovery has done; nil if they will miss nothing.
        package var noticeOfEnd: Phrase? {
            switch self {
            case .mailbox: Phrase("Its e-mail address was removed. Add yours again in Settings, or you get no mail.")
            case .calendarAddress: Phrase("Its calendar address no longer works. Make a new one under Events.")
            case .invitation, .passwordLinkForOthers:
                Phrase("Invitations and other links that you made for people no longer work.")
            case .passkey:
                Phrase(
                    "Each passkey works alone again after you have used it once with your password. Remove any that you do not recognize."
                )
            case .provider: Phrase("It is no longer linked to your team’s provider. Sign in there to link it again.")
            case .newMailbox, .mailedPasswordLink, .mailedCode, .adminsPasswordLink, .unfinishedSignIn, .token: nil
            }
        }
    }

    package let kind: Kind
    /// Nil for a passkey or a token, which have no tuple of their own.
    package var tuple: (id: TupleID, space: String)?
    /// Nil if that is not recorded.
    package var since: WallTime?
    /// An address, a name or a label that tells it from others of its kind.
    package var detail = ""

    package init(_ kind: Kind, since: WallTime?, detail: String) {
        (self.kind, self.since, self.detail) = (kind, since, detail)
    }
}
