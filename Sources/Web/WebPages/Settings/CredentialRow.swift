import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// An `AccountCredential` on the page *Devices*.
struct CredentialRow: Encodable, Sendable {
    let name: String
    let detail: String?
    /// Says what its holder can do.
    let power: String
    let iso: String?
    let since: String?
    /// The page on which the user changes it; nil if a button ends it.
    private(set) var page: String?
    private(set) var endURL: String?

    init(_ credential: AccountCredential, _ say: Language, now: WallTime) {
        (name, power) = Self.words(for: credential.kind, say)
        detail = credential.detail.isEmpty ? nil : credential.detail
        iso = credential.since.map { Timestamp.iso8601($0) }
        since = credential.since.map { say.time($0, now: now) }
        switch credential.kind {
        case .mailbox: page = Mailbox.settingsPath
        case .passkey: page = SettingsPage.security.rawValue
        case .provider: break
        case .newMailbox, .mailedPasswordLink, .mailedCode, .adminsPasswordLink, .passwordLinkForOthers, .invitation,
            .calendarAddress, .unfinishedSignIn, .token:
            endURL = credential.tuple.map { "/account/credentials/\($0.id)/end" }
        }
    }

    private static func words(for kind: AccountCredential.Kind, _ say: Language) -> (name: String, power: String) {
        switch kind {
        case .mailbox: (say("E-mail address"), say("Can sign in"))
        case .mailedCode: (say("Code from the mail"), say("Can sign in"))
        case .provider: (say("Your team’s provider"), say("Can sign in"))
        case .newMailbox: (say("E-mail address"), say("Not confirmed yet"))
        case .mailedPasswordLink, .adminsPasswordLink: (say("Password link"), say("Can set a new password"))
        case .passwordLinkForOthers: (say("Password link"), say("Can set somebody else’s password"))
        case .invitation: (say("Invitation link"), say("Lets other people in"))
        case .calendarAddress: (say("Calendar address"), say("Reads your events"))
        case .unfinishedSignIn: (say("Unfinished sign-in"), say("Can sign in"))
        case .passkey: (say("Passkey"), say("Can sign in"))
        case .token: (say("An operator’s token"), say("Ends when you sign out everywhere else"))
        }
    }
}
