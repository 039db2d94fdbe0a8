extension Operation {
    /// Whether the operation whose encoding begins with `code` changes what others may do.
    public static func administers(code: UInt8) -> Bool {
        [
            OperationCode.setPolicy, OperationCode.setToken, OperationCode.removeToken, OperationCode.dropHeld,
            OperationCode.clear,
        ].contains(code)
    }
}

extension Query {
    /// Whether the query whose encoding begins with `code` asks what others may do.
    public static func administers(code: UInt8) -> Bool {
        [QueryCode.spaces, QueryCode.policy, QueryCode.tokens, QueryCode.held, QueryCode.memory].contains(code)
    }
}
