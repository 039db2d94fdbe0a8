import HTTPServer

/// The page's script: the modules of `Sources/Social/WebResources/Assets/Script` in one file, without imports, comments and needless spaces.
package enum PageScript {
    /// The modules in their order. Each comes after those that it imports.
    package static let modules = [
        "texts", "times", "menus", "retries", "lost", "renew", "live", "pictures", "drafts", "compose", "elsewhere",
        "names",
        "send", "marks", "gallery", "keys", "cluster", "copy", "once", "previews", "posts",
    ]

    static let bytes = file(of: modules)
    /// The service worker's script.
    static let worker = file(of: ["retries", "worker"])

    private static func file(of modules: [String]) -> [UInt8] {
        Array("\"use strict\";\n(() => {\n\(modules.map(body).joined())})();\n".utf8)
    }

    /// Signs that can lose their spaces outside of strings.
    private static let signs = [
        " => ", " = ", " === ", " !== ", " && ", " || ", " ?? ", " ? ", " : ", " + ", " - ", " < ", " > ", ", ", ": ",
        "; ", "{ ", " }", ") {", "if (", "for (",
    ]

    private static func body(of module: String) -> String {
        let source = String(decoding: Resource.bytes("\(module).js"), as: UTF8.self)
        return source.split(separator: "\n").compactMap { line -> String? in
            let line = line.drop { $0 == " " }
            if line.hasPrefix("import ") || line.hasPrefix("//") { return nil }
            // After these signs, a line break means nothing.
            let end = line.hasSuffix("{") || line.hasSuffix(";") || line.hasSuffix(",") ? "" : "\n"
            return packed(line.hasPrefix("export ") ? line.dropFirst("export ".count) : line) + end
        }.joined()
    }

    /// Every second part between quotes is a string, unless the line has a single quote in a regular expression. Such a line stays as it is.
    private static func packed(_ line: Substring) -> String {
        let parts = line.split(separator: "\"", omittingEmptySubsequences: false).map(String.init)
        guard !parts.count.isMultiple(of: 2) else { return String(line) }
        return parts.enumerated().map { place, part in
            guard place.isMultiple(of: 2) else { return part }
            return signs.reduce(part) { text, sign in text.replacing(sign, with: sign.filter { $0 != " " }) }
        }.joined(separator: "\"")
    }
}
