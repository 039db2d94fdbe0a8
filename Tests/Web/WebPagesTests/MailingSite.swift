@testable import BlogModel
import BlogStore
import Foundation
import Gateways
import HTTPServer
@testable import Microblog
import SMTP
import Synchronization
@testable import TestGateway
import Testing
import TupleSpace

/// A site whose mails end in a list. Ada is its admin, and Bob a member.
struct MailingSite {
    final class Outbox: Sendable {
        let mails = Mutex<[String]>([])
        /// The results of the next attempts.
        let failures = Mutex<[SMTPFailure]>([])
        /// Whether the mail server wants all mails later.
        let isBusy = Mutex(false)
    }

    static let settings = [
        ("host", "smtp.example.org"), ("sender", "club@blog.example"), ("login", "club"),
        ("password", "the postman rings"),
    ]

    let ada: TestBrowser
    let bob: TestBrowser
    let outbox: Outbox
    /// Reads the same store, as a command does.
    let queue: MailQueue
    var visitor: TestBrowser { TestBrowser(ada.client, "visitor") }

    static func use(_ body: (MailingSite) async throws -> Void) async throws {
        let (store, outbox) = (InMemoryTupleStore(), Outbox())
        var transport = MailTransport()
        (transport.interval, transport.probeSeconds) = (.milliseconds(20), [0])
        transport.check = { _, _ in outbox.failures.withLock { $0.popLast() } }
        transport.takesOwnAddress = { _, _ in !outbox.isBusy.withLock { $0 } }
        transport.send = { _, message, _ in
            if let failure = outbox.failures.withLock({ $0.popLast() }) { return failure }
            if outbox.isBusy.withLock({ $0 }) { return SMTPFailure(.other, "451 <later>") }
            let parts = message.text.components(separatedBy: "\r\n\r\n")
            let text = Data(base64Encoded: parts[1].replacing("\r\n", with: "")) ?? Data()
            outbox.mails.withLock { $0.append(parts[0] + "\n\n" + String(decoding: text, as: UTF8.self)) }
            return nil
        }
        try await withServer(
            store: store,
            configured: {
                $0.publicAddress = PublicAddress("https://blog.example")
                $0.microblog.mail = transport
            }
        ) { client in
            let site = MailingSite(
                ada: TestBrowser(client, "ada"), bob: TestBrowser(client, "bob"), outbox: outbox,
                queue: MailQueue(database: Microblog(store: store).database))
            try await site.ada.setUp()
            try await site.bob.signUp(invitedBy: site.ada)
            try await eventually("the address is known") { (try? await site.queue.siteAddress()) != nil }
            let saved = try await site.send("/admin/mail", settings, as: site.ada)
            try #require(saved.status == 200)
            try await body(site)
        }
    }

    @discardableResult
    func send(_ path: String, _ fields: [(String, String)] = [], as user: TestBrowser) async throws -> RawClient.Reply {
        try await user.send(path, fields + [("token", try await user.token())])
    }

    /// Waits until the queue is empty, and returns the mails since the last call.
    func mails() async throws -> [String] {
        for template in [Template.strings("password request", nil), QueuedMail.waiting(), QueuedMail.waitingNews] {
            try await eventually("nothing waits") { try await queue.count(template) == 0 }
        }
        return outbox.mails.withLock { mails in
            defer { mails = [] }
            return mails
        }
    }

    /// The same, once a mail with a text has arrived.
    func mails(until text: String) async throws -> [String] {
        try await eventually("the mail arrives") { outbox.mails.withLock { $0.contains { $0.contains(text) } } }
        return try await mails()
    }

    /// The newest mail that has a link with a code. It need not be the last one, because a link for signing in overtakes older mails.
    private func mailWithLink() async throws -> String {
        let mails = try await mails()
        return try #require(mails.last { $0.contains("code=") }, "\(mails)")
    }

    /// The code in the newest link.
    func code() async throws -> String {
        let mail = try await mailWithLink()
        return String(try #require(mail.firstMatch(of: #/https://blog\.example/\S+code=([\w-]+)/#)?.1))
    }

    /// The newest link's path, and the code that came with it.
    func secrets() async throws -> (digits: String, link: String) {
        let mail = try await mailWithLink()
        let digits = try #require(mail.firstMatch(of: #/(?m)^(\d{8})\r?$/#)?.1, "\(mail)")
        return (String(digits), String(try #require(mail.firstMatch(of: #/https://blog\.example(/\S+code=\S+)/#)?.1)))
    }

    /// Signs up with only a name and an address.
    func newcomer(_ name: String = "Hilde Müller", _ address: String = "hilde@example.org") async throws -> TestBrowser
    {
        let browser = visitor
        let page = try await browser.page("/signup?invitation=\(try await ada.invitation())")
        let reply = try await browser.submit(page.form(to: "/signup"), ["display_name": name, "email": address])
        try #require(reply.headers["location"] == "/home", "\(reply.page.text)")
        return browser
    }

    func addAddress(of user: TestBrowser) async throws {
        try await send(
            "/account/email", [("address", "\(user.name)@example.org"), ("password", TestBrowser.password)], as: user)
        try await send("/account/email/confirm", [("code", try await code())], as: user)
    }

    @discardableResult
    func askForLink(_ name: String) async throws -> RawClient.Reply {
        try await visitor.send("/forgot-password", [("name", name)])
    }

    func choosePassword(by code: String) async throws -> Int {
        try await visitor.send("/new-password", [("code", code), ("password", "quite another horse")]).status
    }
}
