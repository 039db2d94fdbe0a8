import Localization
import RecordCoding
import TupleSpace

/// An account's passkeys, authenticator app and recovery codes: `("second factors", account key, version, map)` in `BlogSpaces.credentials`.
///
/// Every use replaces the tuple, so only one server can accept a code. The tuple stays when the last factor is removed, because a restore
/// compares versions.
package struct SecondFactors: Equatable, Sendable {
    enum Column: Int, CaseIterable { case key, version, map }
    static let layout = RecordLayout<Column>(
        "second factors", in: BlogSpaces.credentials, limits: .servers(.full, .onePer("account")),
        onAccountDeletion: .removeByKey(in: .key),
        afterRestore: .fromLatestState)

    package let key: String
    /// The time of the last change, which grows even if the clock does not; 0 if there is no tuple.
    package var version: UInt64 = 0
    package var passkeys: [Passkey] = []
    /// The encrypted `AuthenticatorKey`.
    package var sealedKey: [UInt8]?
    /// The time step of the app's last accepted code.
    package var usedStep: UInt64 = 0
    /// The digests of the unused recovery codes.
    package var recoveryCodes: [String] = []
    /// Whether a restore dropped the passkeys and recovery codes. The password alone must not be enough then.
    package var wereDropped = false

    package var hasApp: Bool { sealedKey != nil }
    package var hasDevice: Bool { hasApp || !passkeys.isEmpty }
    package var recoveryCodeCount: Int { recoveryCodes.count }
    /// Whether a sign-in needs more than the password.
    package var areOn: Bool { hasDevice || wereDropped }

    package init(key: String) { self.key = key }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let key = row[.key].text, let version = row[.version].unsigned,
            let entries = row[.map].entries, case .list(let keys)? = entries["passkeys"],
            case .list(let codes)? = entries["recovery"]
        else { return nil }
        self.key = key
        self.version = version
        passkeys = keys.compactMap { Passkey($0) }
        recoveryCodes = codes.compactMap(\.text)
        sealedKey = entries["app"]?.bytes
        usedStep = entries["step"]?.unsigned ?? 0
        wereDropped = entries["dropped"] != nil
        guard passkeys.count == keys.count else { return nil }
    }

    package var fields: [Value] {
        let entries: KeyValuePairs<String, Value?> = [
            "passkeys": .list(passkeys.map(\.value)), "recovery": .list(recoveryCodes.map { .string($0) }),
            "app": sealedKey.map { .bytes($0) }, "step": .unsigned(usedStep),
            "dropped": wereDropped ? .bool(true) : nil,
        ]
        return Self.layout.fields {
            switch $0 {
            case .key: .string(key)
            case .version: .unsigned(version)
            case .map: .map(entries)
            }
        }
    }

    package static func template(key: String? = nil) -> Template { layout.template([.key: key.map { .string($0) }]) }

    private var sameVersion: Template { Self.layout.template([.key: .string(key), .version: .unsigned(version)]) }

    /// Fails if the factors have changed since they were read. A transaction finds each tuple only once, so one that changes them uses only
    /// `steps(at:)`.
    package var unchanged: Transaction.Step {
        guard version > 0 else { return .absent(space: BlogSpaces.credentials, .init(Self.template(key: key))) }
        return .read(space: BlogSpaces.credentials, .init(sameVersion))
    }

    /// The steps that store these factors as a new version. They fail if the stored ones have changed since they were read.
    package func steps(at now: WallTime) -> [Transaction.Step] {
        var next = self
        next.version = max(now.milliseconds, version + 1)
        return [version > 0 ? .take(space: BlogSpaces.credentials, .init(sameVersion)) : unchanged] + next.replacement
    }

    /// The steps that store these factors in place of any others.
    package var replacement: [Transaction.Step] {
        let marker = StaffFactorRule.marker(of: key)
        return [
            .takeIfAny(space: BlogSpaces.credentials, .init(Self.template(key: key))),
            .write(fields, to: BlogSpaces.credentials),
            .takeIfAny(space: BlogSpaces.settings, .init(exactly: marker)),
        ] + (areOn ? [.write(marker, to: BlogSpaces.settings)] : [])
    }
}

/// Whether staff need a second factor, and who has one. The index reads both from the settings, because it does not follow the credentials.
package struct StaffFactorRule: Sendable {
    static let layout = RecordLayout<ChoiceColumn>(
        "second factor required", in: BlogSpaces.settings, limits: .servers(.tiny, .one),
        onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
    enum MarkerColumn: Int, CaseIterable { case key }
    static let markerLayout = RecordLayout<MarkerColumn>(
        "has second factor", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .removeByKey(in: .key),
        afterRestore: .custom("follows `second factors`"))
    package static let requirement = layout.fields(choice: .string("staff"))

    package private(set) var isRequired = false
    /// The keys of the accounts that have a second factor.
    package private(set) var protected: Set<String> = []

    package init() {}

    package static func marker(of key: String) -> [Value] {
        markerLayout.fields {
            switch $0 {
            case .key: .string(key)
            }
        }
    }

    package func isUnmet(by account: Account) -> Bool {
        isRequired && account.role > .user && !protected.contains(account.name.key)
    }

    package mutating func change(_ fields: [Value], isPresent: Bool) {
        if fields == Self.requirement { isRequired = isPresent }
        guard let key = Self.markerLayout.row(fields)?[.key].text else { return }
        if isPresent { protected.insert(key) } else { protected.remove(key) }
    }
}

extension BlogError {
    package static let codeNeeded = BlogError(
        .signedOut, "This account also needs a code from its authenticator app, or a recovery code.")
    package static let staffNeedFactor = BlogError(
        .invalid, "Moderators and admins need a second factor here. Add one in Settings, under Security.")
    package static let expiredTicket = BlogError(.conflict, "This form has expired or was already sent. Start again.")
    package static let wrongPasskey = BlogError(
        .notAllowed, "This passkey was not accepted. Try again, or choose another way.")
    package static let wrongCode = BlogError(.notAllowed, "This code is wrong or was already used. Try the next one.")
}
