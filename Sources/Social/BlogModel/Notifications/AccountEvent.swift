import Localization
import TupleSpace

/// The subject of an `AccountNotice.event`. The raw values are stored.
package enum AccountEvent: String, Sendable, CaseIterable {
    case passwordChanged = "password"
    case passwordLink = "password link"
    case factorsChanged = "second factors"
    case recoveryCodeUsed = "recovery code"
    /// The detail is the reason.
    case scheduledPostFailed = "scheduled post"
    /// The detail is the time to which the site went back.
    case restored
    case secretsReplaced = "secrets"
    /// The member has undone the deletion of a post that other instances had deleted already.
    case restoredOnlyHere = "restored post"
    /// See `FollowersOnlyChange`.
    case followersOnlyChange = "followers only"
    /// The detail names a coming event.
    case eventDeleted = "deleted event"
    case eventRestored = "restored event"
    /// The detail names the last date of a weekly event.
    case seriesEnded = "ended series"
    /// The detail is the reason.
    case nextDateFailed = "next date"
    /// The detail is the beginning of the post.
    case removedByOwner = "removed by owner"
    /// The detail is the group's title.
    case inheritedGroup = "inherited group"
    /// The detail is the group's title.
    case groupIsBack = "restored group"
    /// The detail says who has joined a group by its link, or that the link has ended.
    case groupLink = "joined by link"
    /// The detail says which `AccountCredential` has ended.
    case recovered
    /// For admins. The detail is the problem, with its consequence and its remedy.
    case siteProblem = "site problem"
    /// The detail is the problem's title.
    case problemSolved = "solved problem"
    case providerLinked = "provider"
    /// The detail is the time at which the account will be paused.
    case pauseComing = "pause"
    /// For admins. The detail says why the provider cannot be reached.
    case providerDown = "provider down"
    case deadAddress = "dead address"

    package func phrase(_ detail: Phrase) -> Phrase {
        switch self {
        case .passwordChanged: Self.warning(Phrase("Your password was changed."))
        case .passwordLink:
            Self.warning(Phrase("An admin has made a link for choosing a new password for your account."))
        case .factorsChanged: Self.warning(Phrase("Your second factors were changed."))
        case .recoveryCodeUsed: Self.warning(Phrase("One of your recovery codes was used."))
        case .scheduledPostFailed: Phrase("A scheduled post was not published, and stays in your list. \(detail)")
        case .restored:
            Phrase(
                "This site was restored from a backup, and went back to \(detail). What you posted or edited since then is undone."
            )
        case .secretsReplaced:
            Phrase("This site has replaced its keys. Turn push notifications on again. Apps may ask you to sign in.")
        case .restoredOnlyHere:
            Phrase("The post that you restored stays deleted on other instances. Post it again to show it there.")
        case .eventDeleted: Phrase("An event is cancelled, because it is no longer on this site: \(detail)")
        case .eventRestored: Phrase("An event is back, with its answers: \(detail)")
        case .seriesEnded: Phrase("This event no longer repeats every week: \(detail)")
        case .nextDateFailed: Phrase("The next date of your weekly event was not posted. \(detail)")
        case .removedByOwner: Phrase("An owner of the group has removed your post: \(detail)")
        case .inheritedGroup: Phrase("You now own the group \(detail), because it had no owner left.")
        case .groupIsBack: Phrase("An admin has brought back the deleted group \(detail), and you are a member again.")
        case .groupLink, .siteProblem: detail
        case .problemSolved: Phrase("Solved: \(detail)")
        case .providerLinked: Self.warning(Phrase("Your account was linked to your team’s provider."))
        case .pauseComing: Phrase("Sign in through your team’s provider before \(detail), or your access is paused.")
        case .providerDown:
            Phrase(
                "Your team’s provider does not answer. Until it does, people who have left keep their access. \(detail)"
            )
        case .deadAddress:
            Phrase(
                "The mail server refuses your e-mail address, so you get no mail. Check the address in your settings.")
        case .recovered: Phrase("Your account was secured, in case somebody else had access. \(detail)")
        case .followersOnlyChange:
            Phrase(
                "From now on, your posts for followers also reach your followers on other instances. Older posts keep their readers. In your preferences, you can choose to approve who follows you."
            )
        }
    }

    /// Nil if the event is not mailed. A thief can dismiss a notification, so changes to the sign-in also go by mail.
    package var mailSubject: Phrase? {
        switch self {
        case .passwordChanged, .passwordLink, .factorsChanged, .recoveryCodeUsed, .providerLinked:
            Phrase("Your account’s security")
        case .scheduledPostFailed, .restored, .secretsReplaced, .restoredOnlyHere, .followersOnlyChange: nil
        case .eventDeleted, .eventRestored, .seriesEnded, .nextDateFailed, .removedByOwner, .inheritedGroup: nil
        case .deadAddress: nil
        case .groupIsBack, .groupLink, .recovered, .siteProblem, .problemSolved, .pauseComing, .providerDown: nil
        }
    }

    /// The steps that tell a member, in place of an earlier notice with this key. They send no mail.
    package func steps(toTell name: AccountName, key: TupleID, _ detail: String) -> [Transaction.Step] {
        steps(toTell: name, key: key, saying: Phrase(verbatim: detail))
    }

    package func steps(toTell name: AccountName, key: TupleID, saying detail: Phrase) -> [Transaction.Step] {
        let record = AccountNotice.event(self, key: key.rawValue, detail: detail).record(for: name)
        return [
            withdrawal(from: name, key: key), .write(record.fields, to: record.kind.space, lease: AccountNotice.lease),
        ]
    }

    package func withdrawal(from name: AccountName, key: TupleID) -> Transaction.Step {
        let record = AccountNotice.event(self, key: key.rawValue, detail: nil).record(for: name)
        return .takeIfAny(space: record.kind.space, .init(record.template(ignoring: .detail)))
    }

    private static func warning(_ event: Phrase) -> Phrase {
        Phrase("\(event) If you did not expect that, tell an admin at once.")
    }
}

/// A phrase is stored as a list of its key and its arguments, so that each reader gets it in their own language.
extension Phrase {
    var stored: Value {
        let values: [Value] = arguments.map { argument in
            switch argument {
            case .text(let text): .string(text)
            case .number(let number): .int(Int64(number))
            case .phrase(let phrase): phrase.stored
            }
        }
        return .list([.string(key)] + values)
    }

    /// Members can write such records themselves, so this refuses a long one, and one that would grow when it is filled in.
    init?(stored: Value) {
        guard case .list(let values) = stored, let key = values.first?.text, stored.encodedByteCount <= 4_000,
            key.utf8.count(where: { $0 == UInt8(ascii: "{") }) < values.count
        else { return nil }
        let arguments: [Argument] = values.dropFirst().map { value in
            value.int.map(Argument.number) ?? Phrase(stored: value).map(Argument.phrase) ?? .text(value.text ?? "")
        }
        // Each argument may appear once.
        guard arguments.indices.allSatisfy({ key.contains("{\($0 + 1)}") }) else { return nil }
        self.init(key: key, arguments: arguments)
    }
}
