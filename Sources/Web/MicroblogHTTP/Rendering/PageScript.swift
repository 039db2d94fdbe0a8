import TupleJSON
import HTTPServer
import WebBasics

/// The page's script: the modules of `Sources/Social/WebResources/Assets/Script` in one file, without imports, comments and needless spaces.
package enum PageScript {
    /// The modules in their order. Each comes after those that it imports.
    package static let modules = [
        "texts", "times", "menus", "retries", "arrival", "actions", "lost", "renew", "paging", "marker", "unread",
        "position", "strip", "live",
        "pictures", "drafts",
        "compose", "elsewhere",
        "presses", "marks", "gallery", "keys", "copy", "once", "previews", "posts", "frame",
    ]

    /// The modules of the post form. They may import those of the page, too.
    package static let composerModules = [
        "counter", "uploads", "attachments", "tools", "names", "readers", "form", "send",
    ]

    /// The modules of a conversation. They may import those of the page, too.
    package static let chatModules = ["chat", "outbox"]

    /// The modules of settings, staff pages and forms on a page of their own. They may import those of the page, too.
    private static let settingsModules = ["cluster", "accent", "signup"]

    static let bytes = file(of: modules, after: "window.starling={\(shared)};\(loadingOfFiles)")
    /// Each form on a page names this script, but it must run only once.
    static let composer = file(
        of: composerModules,
        before: "if(starling.hasComposer)return;starling.hasComposer=true;const{\(shared)}=starling;\(scriptedStyle)")
    static let chat = file(of: chatModules, before: "const{\(shared)}=starling;")
    /// A page may name this script twice.
    static let settings = file(
        of: settingsModules,
        before: "if(starling.hasSettings)return;starling.hasSettings=true;const{\(shared)}=starling;")
    /// Opens PDFs in an app on the Home Screen.
    static let files = file(of: ["files"], before: "const{\(shared)}=starling;")
    static let push = file(of: ["push"])
    static let zone = file(of: ["zone"])
    static let passkeys = file(of: ["passkeys"])
    /// The service worker's script.
    static let worker = file(of: ["retries", "remote", "worker"])

    /// A statement that loads `files` only in an installed app, so that browsers need not.
    private static var loadingOfFiles: String {
        "if(navigator.standalone||matchMedia(\"(display-mode: standalone)\").matches)import(\"\(Asset.fileScript.url)\");"
    }

    /// A statement that adds the styles of scripted.css to the page. The media rule makes them one rule.
    private static var scriptedStyle: String {
        let rules = PageStyle.packed(String(decoding: Resource.bytes("scripted.css"), as: UTF8.self))
        return
            "{const[sheet]=document.styleSheets;sheet.insertRule(\(JSON.string("@media all{\(rules)}").text),sheet.cssRules.length)}"
    }

    /// The names that the modules of the other scripts import from those of the page, with commas.
    private static let shared: String = {
        let imports = (composerModules + chatModules + settingsModules + ["files"]).flatMap {
            lines(of: $0).prefix { $0.hasPrefix("import ") }
        }
        let names = imports.filter { line in modules.contains { line.hasSuffix("/\($0).js\";") } }
            .flatMap { $0.drop { $0 != "{" }.prefix { $0 != "}" }.split { "{, ".contains($0) } }
        return Set(names).sorted().joined(separator: ",")
    }()

    private static func file(of modules: [String], before: String = "", after: String = "") -> [UInt8] {
        Array("\"use strict\";\n(() => {\n\(before)\(modules.map(body).joined())\(after)})();\n".utf8)
    }

    private static func lines(of module: String) -> [String] {
        String(decoding: Resource.bytes("\(module).js"), as: UTF8.self).pieces(separatedByBytesOf: "\n").filter {
            !$0.isEmpty
        }
    }

    /// Signs that can lose their spaces outside of strings.
    private static let signs = [
        " => ", " = ", " === ", " !== ", " && ", " || ", " ?? ", " ? ", " : ", " + ", " - ", " < ", " > ", ", ", ": ",
        "; ", "{ ", " }", ") {", "if (", "for (", "while (", "async (", "try {", "} catch {", "} else", "const [",
        "const {",
        " ||= ", " += ", " >= ", " <= ",
    ].map { sign in (spaced: sign, packed: sign.filter { $0 != " " }) }

    private static func body(of module: String) -> String {
        lines(of: module).compactMap { line -> String? in
            let line = line.drop { $0 == " " }
            if line.hasPrefix("import ") || line.hasPrefix("//") { return nil }
            // After these signs, a line break means nothing.
            let end = line.hasSuffix("{") || line.hasSuffix(";") || line.hasSuffix(",") ? "" : "\n"
            return packed(line.hasPrefix("export ") ? line.dropFirst("export ".count) : line) + end
        }.joined().replacingBytes(of: ";}", with: "}")
    }

    /// Every second part between quotes is a string, unless the line has a single quote in a regular expression. Such a line stays as it is.
    private static func packed(_ line: Substring) -> String {
        let parts = String(line).pieces(separatedByBytesOf: "\"")
        guard !parts.count.isMultiple(of: 2) else { return String(line) }
        return parts.enumerated().map { index, part in
            guard index.isMultiple(of: 2) else { return part }
            return signs.reduce(part) { text, sign in text.replacingBytes(of: sign.spaced, with: sign.packed) }
        }.joined(separator: "\"")
    }
}
