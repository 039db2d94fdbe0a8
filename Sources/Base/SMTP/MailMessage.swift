import Foundation
import WebBasics

/// A plain-text mail for one recipient (RFC 5322).
package struct MailMessage: Sendable {
    let sender: MailAddress
    let recipient: MailAddress
    /// The headers and the body, in ASCII.
    package let text: String

    /// - Parameters:
    ///   - name: mail programs show it as the sender.
    ///   - id: the same for every attempt, so that mail programs can recognize a second copy.
    ///   - seconds: the date, since 1970.
    ///   - unsubscribe: an address without spaces, to which a POST stops such mails (RFC 8058).
    package init(
        from sender: MailAddress, named name: String = "", to recipient: MailAddress, subject: String, body: String,
        id: UInt64, seconds: UInt64,
        unsubscribe: String? = nil
    ) {
        self.sender = sender
        self.recipient = recipient
        let lines = body.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let content = Data((lines.joined(separator: "\r\n") + "\r\n").utf8)
        let parts: [String] = [
            "From: \(Self.phrase(name))<\(sender.text)>", "To: <\(recipient.text)>",
            "Subject: \(Self.encoded(subject))",
            "Date: \(Timestamp.http(seconds: seconds).replacing("GMT", with: "+0000"))",
            "Message-ID: <\(id).\(seconds)@\(sender.domain)>",
            // This header prevents out-of-office replies (RFC 3834).
            "Auto-Submitted: auto-generated", "MIME-Version: 1.0", "Content-Type: text/plain; charset=utf-8",
            "Content-Transfer-Encoding: base64", "",
            content.base64EncodedString(options: [
                .lineLength76Characters, .endLineWithCarriageReturn, .endLineWithLineFeed,
            ]), "",
        ]
        let list = unsubscribe.map {
            ["List-Unsubscribe: <\($0)>", "List-Unsubscribe-Post: List-Unsubscribe=One-Click"]
        }
        text = ((list ?? []) + parts).joined(separator: "\r\n")
    }

    /// A name in front of an address.
    private static func phrase(_ name: String) -> String {
        guard !name.isEmpty else { return "" }
        guard isPlain(name) else { return encoded(name) + "\r\n " }
        return "\"\(name.replacing("\\", with: "\\\\").replacing("\"", with: "\\\""))\" "
    }

    private static func isPlain(_ text: String) -> Bool {
        text.utf8.count <= 69 && text.utf8.allSatisfy { (32...126).contains($0) } && !text.contains("=?")
    }

    /// Encodes a header's text unless it is short and plain. An encoded word has whole characters, and its line at most 76 bytes (RFC 2047).
    private static func encoded(_ text: String) -> String {
        if isPlain(text) { return text }
        var words: [[UInt8]] = [[]]
        for scalar in text.unicodeScalars where scalar.value >= 32 {
            if words[words.count - 1].count + scalar.utf8.count > 39 { words.append([]) }
            words[words.count - 1] += scalar.utf8
        }
        return words.map { "=?utf-8?B?\(Data($0).base64EncodedString())?=" }.joined(separator: "\r\n ")
    }
}
