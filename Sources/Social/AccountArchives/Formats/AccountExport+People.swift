import Microblog

extension AccountExport.Post {
    /// Adds the host to the names in mentions, so that they do not mean local users who have the same names.
    mutating func callPeople(at host: String) {
        message = details.replacingMentions(in: message, upTo: message.utf8.count) {
            if case .mention(let name) = $0 { "\(name)@\(host)" } else { nil }
        }
    }
}
