import BlogModel
import TupleSpace

/// Builds a transaction of the microblog. Adding a step returns a reference to it, so that no caller counts steps.
///
///     var transaction = BlogTransaction(as: user)
///     let written = transaction.add(.write(post.fields, to: post.space))
///     transaction.federate(.post(post, written))
///     let id = try await database.commit(transaction).id(of: written)
///
/// Never reorder the steps of a transaction that has an idempotency key. A retry can return the results that an earlier
/// release stored, and results are read by position.
package struct BlogTransaction: Sendable {
    /// Refers to the tuple that a step or the guard finds or writes.
    package struct StepReference: Equatable, Sendable {
        fileprivate let number: Int

        package static let `guard` = StepReference(number: 0)

        /// The tuple's id, as a field for later steps.
        package var id: Transaction.Field { .id(ofStep: number) }
    }

    /// The results of a committed transaction.
    package struct Receipt: Sendable {
        /// The guard's result, followed by one result for each step.
        let results: [Reply]
        let position: Position
        package internal(set) var ended = Ended()

        /// The access that a transaction has ended.
        package struct Ended: Sendable {
            package var revocation = Revocation()
            package var replacesLinks = false
        }

        /// The id of the tuple that a step wrote.
        /// - Throws: `conflict` if an idempotency key returned the results of another kind of transaction.
        package func id(of step: StepReference) throws(BlogError) -> TupleID {
            guard results.indices.contains(step.number), case .written(let id, _) = results[step.number] else {
                throw BlogDatabase.notSaved
            }
            return id
        }
    }

    /// The rights with which the transaction runs.
    private(set) var credential = Credential.user(BlogSpaces.server)
    /// The user who acts; nil for the server or an operator.
    private(set) var user: AccountName?
    /// The user whose shares pay for a transaction with the server's rights; nil for the site's own work, and for that of its staff.
    package var payer: AccountName?
    /// Set this if a full share must not prevent the transaction, such as a sign-in. Apart from log entries and notices, it must then add only a bounded
    /// number of tuples, however often the user repeats it.
    var isEssential = false
    private(set) var guarded: Transaction.Guard
    /// The session that the guard finds, if it is the usual one.
    private(set) var session: TokenDigest?
    var narrowing: Narrowing?
    package private(set) var steps: [Transaction.Step]
    /// Must be set if the steps change posts, relations or accounts: see `federate`.
    private(set) var action: LocalAction?

    /// A transaction of the server itself.
    package init(
        if guarded: Transaction.Guard = .always, _ steps: [Transaction.Step] = [], federating action: LocalAction? = nil
    ) {
        self.guarded = guarded
        self.steps = steps
        self.action = action
    }

    /// A transaction with the user's own rights. It runs only while the user is signed in.
    /// - Parameter guarded: replaces the check of the session.
    package init(
        as user: SignedInUser, authorizedBy guarded: Transaction.Guard? = nil, _ steps: [Transaction.Step] = [],
        federating action: LocalAction? = nil
    ) {
        self.init(for: user, authorizedBy: guarded, steps, federating: action)
        // Only servers may read the tuple of a mandate.
        guard user.mandate == nil else { return }
        credential = .user(user.name.text)
        payer = nil
    }

    /// A transaction with the server's rights, on behalf of a user, who pays for it. It runs only while the user is signed in.
    /// - Parameter guarded: replaces the check of the session.
    package init(
        for user: SignedInUser, authorizedBy guarded: Transaction.Guard? = nil, _ steps: [Transaction.Step] = [],
        federating action: LocalAction? = nil
    ) {
        self.init(if: guarded ?? user.mandate ?? BlogDatabase.isSignedIn(user), steps, federating: action)
        self.user = user.name
        if guarded == nil, user.mandate == nil { session = user.session.digest }
        payer = user.name
    }

    /// Like `init(for:)`, but a first step also checks that the account is still active and has the role.
    /// - Throws: `notAllowed` if the user lacks the role already.
    package init(
        for user: SignedInUser, atLeast role: Account.Role, authorizedBy guarded: Transaction.Guard? = nil,
        _ steps: [Transaction.Step] = [], federating action: LocalAction? = nil
    ) throws(BlogError) {
        guard user.role >= role else { throw BlogError.needs(role) }
        let account = Account.template(of: user.account, as: role > .user ? user.account.role : nil)
        let check = Transaction.Step.read(space: BlogSpaces.accounts, .init(account))
        self.init(for: user, authorizedBy: guarded, [check] + steps, federating: action)
        if role > .user { payer = nil }
    }

    /// A transaction for a user with the role, or for an operator.
    package init(by administrator: Administrator, atLeast role: Account.Role, _ steps: [Transaction.Step] = [])
        throws(BlogError)
    {
        switch administrator {
        case .user(let user): self = try BlogTransaction(for: user, atLeast: role, steps)
        case .operator: self = BlogTransaction(steps)
        }
    }

    /// The same transaction with a `payer`, for a user who need not be signed in.
    package func charged(to name: AccountName?) -> Self {
        var copy = self
        copy.payer = name
        return copy
    }

    /// The same transaction with `isEssential`.
    package var essential: Self {
        var copy = self
        copy.isEssential = true
        return copy
    }

    /// The same transaction in the server's own name, for which nobody pays.
    var free: Self {
        var copy = charged(to: nil)
        copy.credential = .user(BlogSpaces.server)
        return copy
    }

    /// The same transaction with the steps that its `narrowing` needs.
    func resolved(with more: [Transaction.Step]) -> Self {
        var copy = self
        copy.narrowing = nil
        copy.steps += more
        return copy
    }

    /// A transaction of the server that runs other steps if this one's guard would find its tuple.
    func preparation(_ steps: [Transaction.Step]) -> Self {
        guard case .take(let space, let template) = guarded else { return Self(if: guarded, steps) }
        return Self(if: .read(space: space, template), steps)
    }

    /// Lets the guard take the user's session.
    mutating func takeSession() {
        if session != nil, case .read(let space, let template) = guarded { guarded = .take(space: space, template) }
    }

    /// Whether the steps surely remove a tuple, and write none. The transaction may still need memory for an outbox entry.
    var onlyRemoves: Bool {
        var takes = false
        for step in steps {
            switch step {
            case .write, .writeHidden, .replace: return false
            case .take: takes = true
            case .takeIfAny, .read, .absent: continue
            }
        }
        return takes
    }

    @discardableResult
    package mutating func add(_ step: Transaction.Step) -> StepReference {
        steps.append(step)
        return StepReference(number: steps.count)
    }

    package mutating func add(contentsOf more: [Transaction.Step]) { steps += more }

    /// Replaces the oldest match, which keeps its id and lease. The transaction fails if there is no match.
    @discardableResult
    package mutating func replace(_ template: Template, in space: String, with fields: [Value]) -> StepReference {
        let found = add(.read(space: space, .init(template)))
        add(.replace(found, with: fields))
        return found
    }

    /// Names the public effect of the steps. If federation is on, the transaction also writes its outbox entries.
    package mutating func federate(_ action: LocalAction) { self.action = action }
}

extension Transaction.Step {
    /// Replaces the tuple that an earlier `read` found.
    package static func replace(_ found: BlogTransaction.StepReference, with fields: [Value]) -> Transaction.Step {
        .replace(step: found.number, .init(fields))
    }
}
