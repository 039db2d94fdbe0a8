import Microblog

extension AccountExport.Post {
    /// Adds the host to the names in mentions, so that they do not mean local users who have the same names.
    mutating func callPeople(at host: String) {
        var text = ""
        var offset = message.startIndex
        for case .mention(let name) in MessagePart.parts(of: message, upTo: message.utf8.count) {
            text += message[offset..<name.endIndex] + "@" + host
            offset = name.endIndex
        }
        message = text + message[offset...]
    }
}
