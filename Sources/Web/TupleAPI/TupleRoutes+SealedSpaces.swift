import TupleSpace

/// An admin's token can change any policy. So the API itself refuses the space with passwords and second factors.
extension TupleRoutes {
    func checkIsNotSealed(_ space: String) async throws {
        guard let sealed, space == sealed.space, try await sealed.applies() else { return }
        throw Failure(.notAllowed, "Only servers may use the space \(space), whatever its policy.")
    }

    func checkIsNotSealed(_ transaction: Transaction) async throws {
        guard let space = sealed?.space else { return }
        let isNamed = transaction.alternatives.contains {
            $0.guarded.namedSpace == space || $0.steps.contains { $0.namedSpace == space }
        }
        if isNamed { try await checkIsNotSealed(space) }
    }
}

extension Transaction.Guard {
    fileprivate var namedSpace: String? {
        switch self {
        case .always: nil
        case .take(let space, _), .read(let space, _), .hold(let space, _): space
        }
    }
}

extension Transaction.Step {
    fileprivate var namedSpace: String? {
        switch self {
        case .replace: nil
        case .write(let space, _, _), .writeHidden(let space, _, _, _), .take(let space, _), .takeIfAny(let space, _),
            .read(let space, _), .absent(let space, _):
            space
        }
    }
}
