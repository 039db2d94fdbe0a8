// Checks of operations that do not depend on the state. Servers and clients make them before they propose an operation.

extension Transaction {
    /// - Throws: if a value or field is invalid in any tuple or template.
    fileprivate func validateValues() throws(Failure) {
        for alternative in alternatives {
            if let template = alternative.guarded.looksFor?.template { try template.validate() }
            for step in alternative.steps {
                switch step {
                case .write(_, let tuple, _), .writeHidden(_, let tuple, _, _), .replace(_, let tuple):
                    try Self.validate(tuple)
                case .take(_, let template), .takeIfAny(_, let template), .read(_, let template),
                    .absent(_, let template):
                    for case .plain(let field) in template.fields { try Template([field]).validate() }
                }
            }
        }
    }

    private static func validate(_ tuple: TupleExpression) throws(Failure) {
        for case .value(let value) in tuple.fields { try value.validate() }
    }
}

extension Operation {
    /// - Throws: the failure that `apply` would return in any state.
    public func validate() throws(Failure) {
        switch self {
        case .openSession(let timeout):
            guard Limits.sessionTimeoutMilliseconds.contains(timeout) else { throw .sessionTimeout(timeout) }
        case .statement(let transaction):
            if let problem = transaction.problem() {
                throw Failure(.malformed, "The statement cannot be used: \(problem).")
            }
            if let refusal = transaction.refusal { throw refusal }
            try transaction.validateValues()
        case .job(let request): try request.validate(asQuery: false)
        case .releaseLater(_, let milliseconds):
            guard milliseconds <= Limits.leaseMilliseconds else { throw .delayTooLong(milliseconds) }
        case .endSession, .expireSessions, .raiseLevel, .limitMemory, .limitDisk, .cancel, .release, .acknowledge,
            .removeToken, .clear, .dropHidden:
            return
        case .reserve(let space, let template, let timeout, let reservation):
            try SpaceName.validate(space)
            try timeout.validate()
            try template.validate()
            guard reservation <= Limits.reservationMilliseconds else { throw .reservationTooLong(reservation) }
        case .reservation(_, .extend(let milliseconds)):
            guard milliseconds <= Limits.reservationMilliseconds else { throw .reservationTooLong(milliseconds) }
        case .reservation: return
        case .leave(let tuples):
            guard tuples.count <= Limits.failureTuplesPerSession else { throw .tooManyFailureTuples(tuples.count) }
            for one in tuples {
                if let refusal = one.refusal { throw refusal }
                try one.tuple.validate()
            }
            let bytes = tuples.reduce(0) { $0 + $1.encodedTuple.count }
            guard bytes <= Limits.failureTupleBytesPerSession else { throw .failureTuplesTooLarge(bytes) }
        case .setPolicy(let space, let policy):
            if !space.isEmpty { try SpaceName.validate(space) }
            if let problem = policy?.problem() { throw Failure(.malformed, "The policy cannot be used: \(problem).") }
        case .setToken(let token):
            if let problem = token.problem() { throw Failure(.malformed, "The token cannot be used: \(problem).") }
        case .write(let space, let tuple), .replace(let space, _, let tuple):
            try SpaceName.validate(space)
            try tuple.validate()
        case .writeLeased(let space, let tuple, let lease):
            try SpaceName.validate(space)
            guard lease <= Limits.leaseMilliseconds else { throw .leaseTooLong(lease) }
            try tuple.validate()
        case .renew(let space, _, let lease):
            try SpaceName.validate(space)
            if case .milliseconds(let lease) = lease, lease > Limits.leaseMilliseconds { throw .leaseTooLong(lease) }
        case .takeByID(let space, _), .dropHeld(let space, _): try SpaceName.validate(space)
        case .takeAll(let space, let template, let page):
            try SpaceName.validate(space)
            try template.validate()
            guard (1...Limits.pageTuples).contains(page.limit) else { throw .pageLimit(page.limit) }
        case .take(let space, let template, let timeout, _):
            try SpaceName.validate(space)
            try timeout.validate()
            try template.validate()
        case .keyed(let key, let digest, let operation):
            guard IdempotencyRules.isValid(keyBytes: key.utf8.count, digestBytes: digest.count) else {
                throw .idempotencyKey
            }
            switch operation {
            case .take(_, _, _, holds: true), .leave, .openSession, .endSession, .expireSessions, .raiseLevel,
                .limitMemory, .limitDisk, .cancel, .release, .releaseLater, .acknowledge, .keyed:
                throw .notKeyable
            case .statement(let transaction) where transaction.holds: throw .notKeyable
            case .job(let request) where request.needsSession: throw .notKeyable
            default: try operation.validate()
            }
        }
    }
}

/// Limits of idempotency keys and their digests.
enum IdempotencyRules {
    static let digestBytes = 64

    static func isValid(keyBytes: Int, digestBytes: Int) -> Bool {
        keyBytes >= 1 && keyBytes <= Limits.idempotencyKeyBytes && digestBytes <= Self.digestBytes
    }
}

extension Query {
    public func validate() throws(Failure) {
        switch self {
        case .read(let space, let template), .count(let space, let template):
            try SpaceName.validate(space)
            try template.validate()
        case .readAll(let space, let template, let page):
            try SpaceName.validate(space)
            try template.validate()
            guard (1...Limits.pageTuples).contains(page.limit) else { throw .pageLimit(page.limit) }
        case .spaces(_, let limit), .tokens(_, let limit):
            guard (1...Limits.pageTuples).contains(limit) else { throw .pageLimit(limit) }
        case .job(let request): try request.validate(asQuery: true)
        case .policy(let space): if !space.isEmpty { try SpaceName.validate(space) }
        case .memory(let users), .disk(let users):
            guard users.count <= Limits.pageTuples else { throw .pageLimit(users.count) }
        case .held(let space, _), .counts(let space), .locate(let space, _): try SpaceName.validate(space)
        case .hidden(let space, _, let limit), .nextToAppear(let space, let limit),
            .heldBySessions(let space, let limit):
            try SpaceName.validate(space)
            guard (1...Limits.pageTuples).contains(limit) else { throw .pageLimit(limit) }
        }
    }
}
