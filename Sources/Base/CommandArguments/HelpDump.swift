import Foundation

/// The answer to `--experimental-dump-help`: a command and its descendants as JSON, including hidden ones.
///
/// `packaging/manual.py` and `Tests/Compatibility` read it, the latter also from earlier releases. So the members' names
/// must not change.
enum HelpDump {
    static func json(of command: CommandPath) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .prettyPrinted]
        return String(decoding: try encoder.encode(["command": Command(command)]), as: UTF8.self)
    }

    private struct Command: Encodable {
        let commandName, abstract: String
        let discussion: String?
        let shouldDisplay: Bool
        let superCommands: [String]
        let subcommands: [Command]
        var arguments: [Entry] = []

        init(_ path: CommandPath) {
            commandName = path.name
            abstract = path.configuration.abstract
            discussion = path.configuration.discussion.isEmpty ? nil : path.configuration.discussion
            shouldDisplay = path.configuration.shouldDisplay
            superCommands = path.ancestors
            subcommands = path.children.map(Command.init)
            for parameter in path.parameters + path.standardFlags {
                arguments.append(Entry(parameter))
                // The inverse of a flag is listed as a flag of its own.
                guard let inverse = parameter.inverseName else { continue }
                arguments.append(Entry(Parameter(.flag, .customLong(inverse.withoutLeadingDashes), parameter.help)))
            }
        }
    }

    private struct Entry: Encodable {
        let kind, valueName, abstract: String
        let isOptional, isRepeating, shouldDisplay: Bool
        let names: [[String: String]]?
        let preferredName: [String: String]?
        let defaultValue: String?
        let allValues: [String]?

        init(_ parameter: Parameter) {
            kind = if parameter.isFlag { "flag" } else if parameter.isPositional { "positional" } else { "option" }
            valueName = parameter.valueName
            abstract = parameter.help.abstract
            isOptional = !parameter.isRequired
            isRepeating = parameter.isRepeating
            shouldDisplay = parameter.isShown
            let all = parameter.names.map { name in
                ["kind": name.hasPrefix("--") ? "long" : "short", "name": name.withoutLeadingDashes]
            }
            names = all.isEmpty ? nil : all
            preferredName = all.last
            defaultValue = parameter.defaultText
            allValues = parameter.choices.isEmpty ? nil : parameter.choices
        }
    }
}
