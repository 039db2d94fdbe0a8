/// The kinds of input files and their size limits. A page in docs/administration/limits has the same table.
public enum InputKind: String, CaseIterable, Sendable {
    /// YAML: the config file, `cluster.yaml`, an adaptor's file.
    case settings = "a settings file"
    /// JSON that `starling cluster` writes: plans, client and operator files, members.
    case plan = "a plan, client, operator or member file"
    case certificate = "a file of certificates or keys"
    case token = "a token file"
    case password = "a password"
    /// A policy or a statement.
    case json = "a policy or statement"
    case message = "a message"
    case fortunes = "a file of fortunes"
    case ownData = "a file of account data"
    /// Rules for other servers.
    case blocklist = "a list of federation rules"
    /// The whole history has no limit.
    case historyLine = "a line of a history"

    public var bytes: Int {
        switch self {
        case .token, .password: 1 << 16
        case .settings, .plan, .certificate, .message: 1 << 20
        // The text of a tuple is up to seven times as long as the tuple, if all of it has to be escaped twice.
        case .json, .historyLine, .blocklist: 8 << 20
        case .fortunes: 16 << 20
        case .ownData: 128 << 20
        }
    }
}
