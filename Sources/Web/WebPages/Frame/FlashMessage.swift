import Base64Coding
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import Sodium

/// The result of a form. The form redirects to a page that shows the notice, so that reloading the page does not repeat the action. A cookie carries
/// the notice, which is shown once.
package struct FlashMessage: Encodable, Sendable {
    /// A form with one button, which undoes the action.
    package struct Undo: Encodable, Sendable {
        package struct Field: Encodable, Sendable {
            var name: String
            var value: String

            package init(name: String, value: String) {
                self.name = name
                self.value = value
            }
        }

        var action: String
        var fields: [Field]
        /// The id of the deleted post that the button brings back. The page shows the notice where the post was.
        let deletedPost: String?

        package init(action: String, fields: [Field] = []) {
            self.action = action
            self.fields = fields
            deletedPost = action.wholeMatch(of: #/\/posts\/(\d+)\/restore/#).map { String($0.1) }
        }
    }

    var text: String
    package var undo: Undo?
    /// A text to copy, such as a link. Some are shown only once.
    var secret: String?
    /// Whether the notice links to the pages for a password and a passkey.
    var offersWaysIn = false
    /// The page that shows the notice, or nil for the page with the form.
    var address: String?
    /// The cookie header that deletes the notice in the browser; nil if no cookie carried it.
    fileprivate(set) var end: String?

    package init(_ text: String, undo: Undo? = nil, secret: String? = nil, address: String? = nil) {
        self.text = text
        self.undo = undo
        self.secret = secret
        self.address = address
    }

    // MARK: - As text

    private static let separator: Character = "\0"
    /// Bytes of the text, and of each field of the Undo form. Browsers drop cookies with more than 4,096 bytes, and the notice with them.
    private static let limit = 1_000

    /// Whether a cookie can carry the whole Undo form.
    package var fitsIntoCookie: Bool {
        (undo?.fields ?? []).allSatisfy { $0.value.utf8.count <= Self.limit } && encoded.utf8.count <= 3_700
    }

    fileprivate var encoded: String {
        let undo = undo.map { [$0.action] + $0.fields.flatMap { [$0.name, Self.short($0)] } } ?? []
        let parts = [Self.short(text), secret ?? ""] + (offersWaysIn ? [""] : undo)
        return Base64URL.encode(parts.joined(separator: String(Self.separator)).utf8)
    }

    /// Half an address leads nowhere, so a long one is replaced.
    private static func short(_ field: Undo.Field) -> String {
        field.name == "back" && field.value.utf8.count > limit ? "/" : short(field.value)
    }

    private static func short(_ text: String) -> String {
        var short = text.prefix(limit)
        while short.utf8.count > limit { short.removeLast() }
        return String(short)
    }

    fileprivate init?(encoded: String) {
        guard let bytes = Base64URL.decode(encoded) else { return nil }
        let parts = String(decoding: bytes, as: UTF8.self)
            .split(separator: Self.separator, omittingEmptySubsequences: false).map(String.init)
        guard parts.count >= 2 else { return nil }
        self.init(parts[0], secret: parts[1].isEmpty ? nil : parts[1])
        offersWaysIn = parts.dropFirst(2) == [""]
        guard parts.count > 2, !offersWaysIn else { return }
        let fields = stride(from: 3, to: parts.count - 1, by: 2).map {
            Undo.Field(name: parts[$0], value: parts[$0 + 1])
        }
        undo = Undo(action: parts[2], fields: fields)
    }
}

/// Carries a notice across a redirect, in a sealed cookie.
package struct FlashCookies: PagePart {
    private static let noticeSeconds: UInt64 = 60

    package let parts: PageParts

    /// - Parameter response: the redirect to the page that shows the notice.
    package func send(
        _ notice: FlashMessage, with response: Response, to user: SignedInUser, _ context: RequestContext
    ) async throws -> Response {
        // Any other response shows the form's result itself.
        guard response.status == .seeOther else { return response }
        var response = response
        if let address = notice.address { response.headers[.location] = address }
        let text = notice.encoded
        let value = "\(text).\(try await webSessions.seal("notice:\(text)", for: user))"
        response.headers[values: .setCookie].append(
            await webSessions.cookie("notice", value, for: Self.noticeSeconds, context))
        return response
    }

    /// Reads the notice from its cookie. Returns nil if the seal is wrong, because somebody else may have made up the notice.
    func notice(_ context: RequestContext, for user: SignedInUser) async throws -> FlashMessage? {
        guard let value = await webSessions.values("notice", context, context.origin.isSecure).first else { return nil }
        let halves = value.split(separator: ".").map(String.init)
        guard halves.count == 2,
            ConstantTime.areEqual(halves[1].utf8, try await webSessions.seal("notice:\(halves[0])", for: user).utf8)
        else { return nil }
        var notice = FlashMessage(encoded: halves[0])
        notice?.end = await webSessions.cookie("notice", "", for: 0, context)
        return notice
    }
}

extension PagePart {
    package var flash: FlashCookies { FlashCookies(parts: parts) }
}
