import ArgumentParser
import Microblog
import TupleJSON

struct SiteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "site", abstract: "Show or change the site's name, description, rules and contact.",
        discussion: """
              starling admin site
              starling admin site --name 'Elm Street' --contact ann@elm.example
              starling admin site --rule 'Be kind.' --rule 'No advertising.'
              starling admin site --link-previews on

            Omitted settings do not change. An empty text clears a setting.
            """)

    @Option(help: ArgumentHelp("The site's name, up to \(Site.nameLength) characters.", valueName: "text"))
    var name: String?
    @Option(help: ArgumentHelp("A description in one sentence.", valueName: "text"))
    var description: String?
    @Option(help: ArgumentHelp("A longer description, in paragraphs.", valueName: "text"))
    var about: String?
    @Option(
        help: ArgumentHelp(
            "A phone number, an e-mail address or a web address. People who are signed out can't write to an @name.",
            valueName: "text"))
    var contact: String?
    @Option(help: ArgumentHelp("The maximum number of characters in a post, from 500 to 5000.", valueName: "n"))
    var postLength: Int?
    @Option(help: ArgumentHelp("A rule; may be repeated. These replace all previous rules.", valueName: "text"))
    var rule: [String] = []
    @Option(
        help: ArgumentHelp(
            "on or off: posts show the title and a picture of linked pages, which the servers fetch.",
            valueName: "choice"))
    var linkPreviews: LinkPreviews?
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    enum LinkPreviews: String, ExpressibleByArgument, CaseIterable { case on, off }

    func run() async throws {
        let (site, hasPreviews) = try await OperatorStore.use(connection) { microblog in
            let former = try await microblog.site.readSite()
            let site = changed(former)
            guard site != former || linkPreviews != nil else {
                return (former, try await microblog.previews.readIsOn())
            }
            // The first account deletes everything that anybody could have written before, including these settings.
            guard try await !microblog.accounts.confirmNoAccounts() else {
                throw CLIError(.failed, "there are no accounts yet: starling admin user create NAME --role admin")
            }
            if site != former { try await microblog.site.setSite(site, byOperator: operatorName) }
            if let linkPreviews { try await microblog.previews.turn(on: linkPreviews == .on, byOperator: operatorName) }
            return (try await microblog.site.readSite(), try await microblog.previews.readIsOn())
        }
        guard !json else {
            return Terminal.json([
                "name": .string(site.name), "description": .string(site.description), "about": .string(site.about),
                "contact": .string(site.contact), "rules": .array(site.rules.map { .string($0) }),
                "link_previews": .bool(hasPreviews),
            ])
        }
        Terminal.line("name: \(site.name)")
        for (what, text) in [("description", site.description), ("contact", site.contact)] where !text.isEmpty {
            Terminal.line("\(what): \(text)")
        }
        for (number, rule) in site.rules.enumerated() { Terminal.line("rule \(number + 1): \(rule)") }
        Terminal.line("link previews: \(hasPreviews ? "on" : "off")")
        if !site.about.isEmpty { Terminal.lines("\n\(site.about)") }
    }

    private func changed(_ former: Site) -> Site {
        var site = former
        if let name { site.name = name }
        if let description { site.description = description }
        if let about { site.about = about }
        if let contact { site.contact = contact }
        if let postLength { site.postLength = postLength }
        if !rule.isEmpty { site.rules = rule }
        return site
    }
}
