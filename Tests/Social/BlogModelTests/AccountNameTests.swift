import BlogModel
import Testing

@Suite("Names of accounts")
struct AccountNameTests {
    @Test(
        "say on which instance the account is",
        arguments: [
            ("ada", nil), ("@ada", nil), ("@@ada", nil), ("ada@", nil), ("", nil), ("bea@b.example", "b.example"),
            ("@bea@b.example:8443", "b.example:8443"),
        ])
    func hosts(name: AccountName, host: Substring?) {
        #expect(name.host == host && name.isRemote == (host != nil))
    }

    @Test("take no more memory than their text")
    func size() { #expect(MemoryLayout<AccountName>.size == MemoryLayout<String>.size) }
}
