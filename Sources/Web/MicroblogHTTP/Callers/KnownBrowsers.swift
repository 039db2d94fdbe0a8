import Base64Coding
import HTTPServer
import Microblog
import Sodium

/// Browsers in which somebody signed in before. They keep a signed cookie that says so, without a name in it. Wrong
/// passwords from other browsers do not lock out people who use such a browser.
extension WebSessions {
    private static let seconds: UInt64 = 180 * 86_400
    /// The maximum number of people who share a browser. If there are more, the first is forgotten.
    private static let people = 4
    private static let numberLength = 11

    /// The browser's number if this name signed in there before; otherwise nil.
    package func knownBrowser(_ context: RequestContext, _ name: AccountName) async throws -> String? {
        let secret = try await microblog.secrets.current()
        return await marks(context).first { mark in
            let number = String(mark.prefix(Self.numberLength))
            return ConstantTime.areEqual(mark.utf8, Self.mark(number, name, secret).utf8)
        }.map { String($0.prefix(Self.numberLength)) }
    }

    /// The cookie by which the browser is known for this name from now on, in addition to earlier names.
    package func knownBrowserCookie(_ context: RequestContext, _ name: AccountName) async throws -> String {
        let former = try await knownBrowser(context, name)
        let others = await marks(context).filter { mark in former.map { mark.hasPrefix($0) } != true }
        let number = Base64URL.encode(RandomBytes.make(8))
        let new = Self.mark(number, name, try await microblog.secrets.current())
        let text = (others.suffix(Self.people - 1) + [new]).joined(separator: ".")
        return await cookie("known", text, for: Self.seconds, context)
    }

    private func marks(_ context: RequestContext) async -> [String] {
        let text = await values("known", context, context.origin.isSecure).first ?? ""
        return text.split(separator: ".").prefix(Self.people).map(String.init)
    }

    private static func mark(_ number: String, _ name: AccountName, _ secret: [UInt8]) -> String {
        number + ClientApplication.sign("browser:\(number):\(name.key)", secret)
    }
}
