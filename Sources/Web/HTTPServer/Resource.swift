import Foundation
import WebResources

/// A file of `Sources/Social/WebResources`, which is a part of the program.
package enum Resource {
    /// The names of all templates, without `.mustache`.
    package static let templates: [String] = {
        var names: [String] = []
        while let resource = web_resource_at(names.count)?.pointee { names.append(String(cString: resource.name)) }
        if let drafts, let files = try? FileManager.default.contentsOfDirectory(atPath: "\(drafts)/Templates") {
            names = Set(names).union(files.filter { !$0.hasPrefix(".") }).sorted()
        }
        return names.filter { $0.hasSuffix(".mustache") }.map { String($0.dropLast(".mustache".count)) }
    }()

    /// A copy of that folder whose files are used instead. So whoever designs pages only has to restart a server, and not to build it.
    private static let drafts = ProcessInfo.processInfo.environment["PAGE_FILES"]

    package static func bytes(_ name: String) -> [UInt8] {
        if let drafts, let draft = draft(of: name, in: drafts) { return draft }
        guard let resource = web_resource(name)?.pointee else {
            preconditionFailure("\(name) is not in a table of Sources/Social/WebResources: run script/format")
        }
        return Array(UnsafeBufferPointer(start: resource.bytes, count: resource.count))
    }

    static func draft(of name: String, in folder: String) -> [UInt8]? {
        for subfolder in ["", "Assets/", "Assets/Script/", "Languages/", "Templates/"] {
            if let file = FileManager.default.contents(atPath: "\(folder)/\(subfolder)\(name)") { return Array(file) }
        }
        return nil
    }
}
