import CommandArguments

/// The command line's names for the protocols between servers.
enum TransportName: String, ExpressibleByArgument {
    case zeromq, http
}
