import BlogModel
import TupleSpace

/// A transaction only declares whose access it narrows. `AccessEnding` adds the steps when it is committed.
extension BlogTransaction {
    struct Narrowing: Sendable {
        var end: (kind: AccessEnd, name: AccountName, by: AccountName)?
        /// The session that a `signOut` ends.
        var session: SessionRecord?
        var links: GroupLinkReplacement.Cause?
        var needs: Feature?
    }

    /// Lets this transaction end everything that the action ends.
    /// - Parameter who: the name for the activity log.
    package mutating func end(_ kind: AccessEnd, of name: AccountName, by who: AccountName) {
        narrowing = narrowing ?? Narrowing()
        narrowing?.end = (kind, name, who)
    }

    package func ending(_ kind: AccessEnd, of name: AccountName, by who: AccountName) -> Self {
        var copy = self
        copy.end(kind, of: name, by: who)
        return copy
    }

    /// A transaction that ends one session.
    package init(ending session: SessionRecord) {
        self.init(if: .take(space: BlogSpaces.sessions, .init(SessionRecord.template(digest: session.digest))))
        narrowing = Narrowing(end: (.signOut, session.name, session.name), session: session)
    }

    /// Lets this transaction replace the links of a group from which it removes people.
    package mutating func replaceLinks(of group: GroupID, knownTo names: [AccountName]) {
        narrowing = narrowing ?? Narrowing()
        narrowing?.links = .removal(of: names, from: group)
    }

    /// Stores a changed account, and ends whatever must not outlast its former role or standing. The transaction fails if the account
    /// has changed since it was read.
    @discardableResult
    package mutating func change(_ old: Account, to new: Account) -> StepReference {
        if let kind = AccessEnd(from: old, to: new), !old.hasSameAccess(as: new) {
            end(kind, of: old.name, by: user ?? old.name)
            // People who delete their own account may sign up again.
            if kind.putsOut, old.standing == .active, user != old.name { narrowing?.links = .exclusion(of: new) }
            if new.hasAlsoLeft { narrowing?.needs = .leavingWhileSuspended }
        }
        return replace(Template(exactly: old.fields), in: BlogSpaces.accounts, with: new.fields)
    }

    /// The same for a new standing, of which other instances learn.
    package mutating func changeStanding(of account: inout Account, _ body: (inout Account) -> Void) {
        let old = account
        body(&account)
        federate(.changeProfile(of: account.name, change(old, to: account)))
    }
}

extension Account {
    fileprivate func hasSameAccess(as other: Account) -> Bool {
        role == other.role && standing == other.standing && hasAlsoLeft == other.hasAlsoLeft
    }
}
