import BlogText
import TupleJSON
import TupleSpace

/// A person's user name: `ada`, or `bea@b.example` for somebody on another instance.
///
/// It says how a name is written, and not whether there is such an account: any program may write tuples with any name.
@usableFromInline package struct AccountName: Hashable, Sendable {
    @usableFromInline package let text: String

    @inlinable package init(_ text: some StringProtocol) { self.text = String(text) }

    /// The instance of a remote user, such as `b.example`; nil for local users.
    package var host: Substring? {
        let at = UInt8(ascii: "@")
        guard let sign = text.utf8.drop(while: { $0 == at }).lastIndex(of: at) else { return nil }
        let host = text[text.utf8.index(after: sign)...]
        return host.isEmpty ? nil : host
    }

    package var isRemote: Bool { host != nil }

    /// A typed name without a leading `@` and invisible characters around it, and with its host in ASCII.
    package var plain: AccountName {
        let name = PostRules.plain(user: text)
        return AccountName(name.utf8.allSatisfy { $0 < 0x80 } ? name : Handle(written: name[...])?.description ?? name)
    }

    /// The key under which the name is taken and found. Names that differ only in spelling have the same key, and so do `@ann` and `ann`.
    package var key: String {
        // Most names are keys already.
        text.utf8.allSatisfy(Self.isOfKey) ? text : Spelling.key(PostRules.plain(user: text))
    }

    private static func isOfKey(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"): true
        default: false
        }
    }

    // Written out, because other modules cannot inline the synthesized forms.
    @inlinable package static func == (one: Self, other: Self) -> Bool { one.text == other.text }
    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(text) }
}

extension AccountName: Comparable {
    @inlinable package static func < (one: Self, other: Self) -> Bool { one.text < other.text }
}

extension AccountName: ExpressibleByStringLiteral, CustomStringConvertible {
    @usableFromInline package init(stringLiteral text: String) { self.text = text }

    @usableFromInline package var description: String { text }
}

extension MessagePart {
    /// The person whom a mention names; nil for other parts. A handle that no instance would give stays as it was written.
    package var accountName: AccountName? {
        switch self {
        case .mention(let name): AccountName(name)
        case .handle(let name, let host):
            AccountName(Handle(user: name, writtenHost: host)?.description ?? "\(name)@\(host)")
        case .text, .hashtag, .link: nil
        }
    }
}

extension Value {
    @inlinable package var name: AccountName? { text.map { AccountName($0) } }

    @inlinable package static func name(_ name: AccountName) -> Value { .string(name.text) }
}

extension JSON {
    package var name: AccountName? { if case .string(let text) = self { AccountName(text) } else { nil } }

    package static func name(_ name: AccountName) -> JSON { .string(name.text) }
}
