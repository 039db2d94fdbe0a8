extension Operation {
    /// Whether the operation whose encoding begins with `code` changes what others may do.
    public static func administers(code: UInt8) -> Bool {
        [.setPolicy, .setToken, .removeToken, .dropHeld, .clear, .dropHidden].contains(OperationCode(rawValue: code))
    }

    /// The same for a whole encoding, which may have an idempotency key.
    public static func mayAdminister(encoded operation: UnsafeRawBufferPointer) -> Bool {
        let code = OperationCode(of: operation)
        if code == .keyed, case .keyed(let keyed)? = OperationView(operation) {
            return mayAdminister(encoded: keyed.operation)
        }
        return code == .setPolicy || code == .setToken || code == .removeToken
    }
}

extension Query {
    /// Whether the query whose encoding begins with `code` asks what others may do.
    public static func administers(code: UInt8) -> Bool {
        [QueryCode.spaces, QueryCode.policy, QueryCode.tokens, QueryCode.held, QueryCode.memory].contains(code)
    }
}
