import Replica
import TupleSpace

extension ServerConfiguration {
    /// The screen, except for commands that this server's gateways send under a user's name: they have made their own checks. A native client
    /// with an operator's key, such as an adaptor, can use a name, too, and is screened.
    var screenOfClients: CommandScreen? {
        guard let screen else { return nil }
        return { token, operation, header, machine in
            token.isLocal && header.hasPlainName ? nil : screen(token, operation, header, machine)
        }
    }

    /// The inspector, with the same exception.
    var inspectorOfClients: CommandInspector? {
        guard let inspector else { return nil }
        return { token, operation, header, machine in
            token.isLocal && header.hasPlainName ? nil : inspector(token, operation, header, machine)
        }
    }
}

extension CommandHeader {
    /// False for an anonymous caller, a token and an operator, whose texts are no valid names.
    fileprivate var hasPlainName: Bool { TokenRecord.problem(inName: caller) == nil }
}
