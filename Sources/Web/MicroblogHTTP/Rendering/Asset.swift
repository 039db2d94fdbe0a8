import Base64Coding
import HTMLTemplates
import HTTPServer
import HTTPMessages
import HexCoding
import Sodium
import TupleJSON

/// A file that every page refers to. Its URL contains its digest, so browsers keep the file for good and still load a new version at once.
package struct Asset: Sendable {
    package let name: String
    package let mediaType: String
    package let bytes: [UInt8]
    package let digest: String
    private let body: SharedBody

    package init(_ name: String, _ mediaType: String, _ bytes: [UInt8]) {
        self.name = name
        self.mediaType = mediaType
        self.bytes = bytes
        body = SharedBody(bytes)
        digest = Self.digest(of: bytes)
    }

    /// 16 digits by which browsers and feed readers recognize the content that they have.
    package static func digest(of bytes: [UInt8]) -> String {
        Hex.encode(Array(SHA256.hash(bytes).prefix(8)))
    }

    package var url: String { "/assets/\(name)?v=\(digest)" }

    package static let script = Asset("starling.js", "text/javascript; charset=utf-8", PageScript.bytes)
    /// The script of the post form. Only pages with that form load it.
    package static let composerScript = Asset("composer.js", "text/javascript; charset=utf-8", PageScript.composer)
    /// The script and the stylesheet of a conversation.
    package static let chatScript = Asset("chat.js", "text/javascript; charset=utf-8", PageScript.chat)
    package static let chatStyle = stylesheet("chat.css")
    package static let settingsScript = Asset("settings.js", "text/javascript; charset=utf-8", PageScript.settings)
    /// The script with which an installed app opens a PDF.
    package static let fileScript = Asset("files.js", "text/javascript; charset=utf-8", PageScript.files)
    /// The script of the forms that add or use a passkey.
    package static let passkeyScript = Asset("passkeys.js", "text/javascript; charset=utf-8", PageScript.passkeys)
    /// The script with which the devices page subscribes to notifications.
    package static let zoneScript = Asset("zone.js", "text/javascript; charset=utf-8", PageScript.zone)
    package static let pushScript = Asset("push.js", "text/javascript; charset=utf-8", PageScript.push)
    /// The service worker. It gets clicks past a dead machine, and shows a page of ours when no server responds.
    package static let worker = Asset("worker.js", "text/javascript; charset=utf-8", PageScript.worker)
    package static let bird = Asset("starling.svg", "image/svg+xml", Resource.bytes("starling.svg"))
    /// The manifest for people who install the page as an app on their phone.
    package static let manifest = Asset(
        "starling.webmanifest", "application/manifest+json", Resource.bytes("starling.webmanifest"))
    /// The bird for phones, whose apps do not support SVG.
    package static let icon = Asset("starling.png", "image/png", Resource.bytes("starling.png"))
    /// The same icon for small screens.
    package static let smallIcon = Asset("starling-192.png", "image/png", Resource.bytes("starling-192.png"))
    /// The picture of this site that apps show before people sign in: 1200 by 630 pixels.
    package static let thumbnail = Asset("thumbnail.png", "image/png", Resource.bytes("thumbnail.png"))
    /// The stylesheet for members, whose browsers keep it. It also has the rules of the post form, menus and groups.
    package static let styleFile = Asset(
        "starling.css", "text/css; charset=utf-8",
        Array((style + composerStyle + menuStyle + groupStyle).utf8))
    /// The frame of a site for members, which open sites need not load.
    package static let clubStyleFile = stylesheet("club.css")
    /// The agenda, and the other pages of events and votes.
    package static let agendaStyle = stylesheet("agenda.css")
    private static let groupStyle = PageStyle.packed(String(decoding: Resource.bytes("groups.css"), as: UTF8.self))
    private static let menuIcons = Asset("menu.svg", "image/svg+xml", Resource.bytes("menu.svg"))
    private static let menuStyle = PageStyle.packed(String(decoding: Resource.bytes("menus.css"), as: UTF8.self))
        .replacing("url(menu.svg)", with: "url(\(menuIcons.url))")
    package static let all = [
        styleFile, clubStyleFile, agendaStyle, chatStyle, script, composerScript, chatScript, fileScript, pushScript,
        settingsScript, passkeyScript, zoneScript, bird, manifest, icon, smallIcon, thumbnail, menuIcons,
    ]

    private static func stylesheet(_ name: String) -> Asset {
        let rules = PageStyle.packed(String(decoding: Resource.bytes(name), as: UTF8.self))
        return Asset(name, "text/css; charset=utf-8", Array(rules.utf8))
    }

    /// The stylesheet. Every visitor's page contains it, so that a browser can paint the page without another request.
    package static let style = PageStyle.packed(
        String(decoding: Resource.bytes("starling.css"), as: UTF8.self))
    /// The stylesheet of the post form, which contains it on a site without accounts.
    package static let composerStyle = PageStyle.packed(String(decoding: Resource.bytes("composer.css"), as: UTF8.self))
    package static let composerStyleDigest = Base64.encode(SHA256.hash(Array(composerStyle.utf8)))
    /// The stylesheet's digest for the content security policy.
    package static let styleDigest = Base64.encode(SHA256.hash(Array(style.utf8)))

    /// The icons of buttons and links, for `<use>` by their ids. Every page contains them, too.
    package static let symbols = HTML(trusted: String(decoding: Resource.bytes("icons.svg"), as: UTF8.self))

    /// The bird as a part of a page, where the stylesheet sets its colour.
    package static let inlineBird = HTML(trusted: String(decoding: bird.bytes, as: UTF8.self))
        .replacing("<svg ", with: "<svg aria-hidden=\"true\" focusable=\"false\" ")

    package func response(to context: RequestContext) throws -> Response {
        let version = try context.query(allowing: "v")["v"]
        let tag = "\"\(digest)\""
        let headers: HTTPFields = [
            .contentType: mediaType, .eTag: tag,
            .cacheControl: version == digest ? "public, max-age=31536000, immutable" : "no-cache",
        ]
        if context.knows(tag) { return Response(status: .notModified, headers: headers) }
        return body.response(to: context, headers: headers)
    }
}

extension RequestContext {
    /// Whether the browser already has the content with this tag.
    package func knows(_ tag: String) -> Bool {
        let known = request.headers[.ifNoneMatch] ?? ""
        return known == "*" || known.split(separator: ",").contains { $0.contains(tag) }
    }
}
