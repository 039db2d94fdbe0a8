/// The user who pays for a query or a subscription, whichever of their tokens it has. All callers without a valid token are one reader.
package struct Requester: Hashable, Sendable {
    package var name = ""
    /// False for operators and servers, and for everybody if no policy tells callers apart.
    package var hasShare = false

    package init() {}
}

extension StateMachine {
    /// The sender of a command.
    package func requester(of header: CommandHeader) -> Requester {
        guard header.caller != Credential.operator.text else { return reader(.operator) }
        let name = Array(header.caller.utf8).withUnsafeBytes {
            identify($0) { String(decoding: $0.name, as: UTF8.self) }
        }
        return reader(.user(name ?? ""))
    }

    package func reader(_ credential: Credential) -> Requester {
        var reader = Requester()
        switch credential {
        case .operator: return reader
        case .anonymous: break
        case .token(let digest): reader.name = rights.tokens[digest]?.user ?? ""
        case .user(let name): reader.name = name
        }
        reader.hasShare = rights.hasPolicies && !Credential.isServer(reader.name)
        return reader
    }
}
