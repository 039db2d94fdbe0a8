import Federation
import HexCoding
import Microblog
import Sodium

extension HostRule {
    /// Mastodon's name for the kind of rule.
    var severity: String {
        switch kind {
        case .block: "suspend"
        case .limit: "silence"
        case .accept, .allow: "noop"
        }
    }

    /// Identifies the host even if its published name is obfuscated.
    var hostDigest: String { Hex.encode(SHA256.hash(host)) }
}
