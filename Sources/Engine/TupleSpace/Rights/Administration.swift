extension Operation {
    /// Whether the operation whose encoding begins with `code` changes what others may do.
    public static func administers(code: UInt8) -> Bool {
        [
            OperationCode.setPolicy, OperationCode.setToken, OperationCode.removeToken, OperationCode.dropHeld,
            OperationCode.clear, OperationCode.dropHidden,
        ].contains(code)
    }

    /// The same for a whole encoding, which may have an idempotency key.
    public static func mayAdminister(encoded operation: UnsafeRawBufferPointer) -> Bool {
        guard let code = operation.first else { return false }
        if code == OperationCode.keyed, case .keyed(let keyed)? = OperationView(operation) {
            return mayAdminister(encoded: keyed.operation)
        }
        return code == OperationCode.setPolicy || code == OperationCode.setToken || code == OperationCode.removeToken
    }
}

extension Query {
    /// Whether the query whose encoding begins with `code` asks what others may do.
    public static func administers(code: UInt8) -> Bool {
        [QueryCode.spaces, QueryCode.policy, QueryCode.tokens, QueryCode.held, QueryCode.memory].contains(code)
    }
}
