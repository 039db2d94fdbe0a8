import Federation
import HTTPServer
import HTTPMessages
import InputFiles
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// Files with rules for other instances: import with a preview, and export.
struct RuleImportPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.federation.rawValue
        routes.on(.post, "\(path)/import") { context in
            // Nobody else can make this server read so much.
            _ = try await viewers.signedIn(context, needs: .admin)
            let sent = try await Parameters.read(context, upTo: Blocklist.maximumBytes + GatewayLimits.formBytes)
            let (form, viewer, user) = try await forms.submitted(context, sent, needs: .admin)
            do { return .form(try await preview(form, viewer, user)) } catch {
                return try .refused(await importForm(viewer), error)
            }
        }
        viewers.onPage(&routes, "\(path)/rules.csv", needs: .admin) { context, _, _ in
            let isForAllowed = try context.query(allowing: "allowed")["allowed"] == "yes"
            let rules = federationAdmin.rules(limit: .max).rules.map(\.rule)
            let name = isForAllowed ? "domain_allows.csv" : "domain_blocks.csv"
            return Response(
                status: .ok,
                headers: [
                    .contentType: "text/csv; charset=utf-8", .cacheControl: "no-store",
                    .contentDisposition: "attachment; filename=\"\(name)\"",
                ],
                body: ResponseBody(text: Blocklist.text(rules, isForAllowed: isForAllowed)))
        }
    }

    /// The change to an instance's rule that the form asks for. A new rule keeps what the form does not mention. If the
    /// form showed the present rule, it says everything.
    static func change(_ form: Parameters) -> RuleChange {
        let isShown = form["shown"]?.isEmpty == false
        let comment = form["comment"] ?? ""
        var change = RuleChange(
            form["kind"].flatMap(HostRule.Kind.init) ?? .block, comment: comment.isEmpty && !isShown ? nil : comment)
        change.refusesPictures = form["pictures"] == "no" ? true : isShown ? false : nil
        change.refusesReports = form["reports"] == "no" ? true : isShown ? false : nil
        return change
    }

    /// Asks whether to block an instance, because the follows that this ends never come back.
    /// - Returns: nil if the form wants no question, for other rules, and if no local user loses a follow.
    func question(before form: Parameters, _ viewer: Viewer, _ user: SignedInUser) async throws -> FormPage? {
        let host = (form["host"] ?? "").trimmed
        guard form["asks"] == "yes", viewer.isFederated, Self.change(form).kind == .block, !host.isEmpty else {
            return nil
        }
        // An import says what it would change.
        let found = try await federationAdmin.prepareImport("#domain\n\(host)\n", by: .user(user))
        guard !found.people.isEmpty else { return nil }
        let (say, path) = (viewer.say, AdminPage.federation.rawValue)
        let sent = ["host", "kind", "shown", "pictures", "reports", "comment"].compactMap { name in
            form[name].map { (name, $0) }
        }
        var page = await frames.form(
            say("Block \(host)"), viewer, action: "\(path)/block", button: say("Block"), hidden: sent)
        page.paragraphs = [
            say(
                "Blocking an instance ends all follows between its people and yours, and deletes what they wrote here. You cannot undo this."
            )
        ]
        page.points = [Self.losses(found, say)]
        page.links = [.init(text: say("Back to federation"), url: path)]
        return page
    }

    private func importForm(_ viewer: Viewer) async -> FormPage {
        let (say, path) = (viewer.say, AdminPage.federation.rawValue)
        var page = await frames.form(say("Import rules"), viewer, action: "\(path)/import/apply", button: nil)
        page.links = [.init(text: say("Back to federation"), url: path)]
        return page
    }

    private func preview(_ sent: Parameters, _ viewer: Viewer, _ user: SignedInUser) async throws -> FormPage {
        guard let file = sent.files["file"], !file.content.isEmpty else {
            throw BlogError(.invalid, "Choose a file first.")
        }
        let text: String
        do { text = try InputText.text(Array(file.content), of: file.fileName ?? "") } catch {
            throw BlogError(.invalid, "This file is no text in UTF-8. Save it as “CSV UTF-8”, and choose it again.")
        }
        let isWeakening = sent["weaker"] == "yes"
        let found = try await federationAdmin.prepareImport(
            text, default: sent["usual"].flatMap(HostRule.Kind.init) ?? .block, isWeakening: isWeakening,
            by: .user(user))
        var page = await importForm(viewer)
        let say = viewer.say
        if let id = found.id {
            page.button = say("Apply")
            page.hidden.append(.init(name: "id", value: id))
        } else {
            page.paragraphs = [say("This file changes nothing.")]
        }
        page.points = Self.points(found, isWeakening: isWeakening, say)
        return page
    }

    private static func points(_ found: RuleImport, isWeakening: Bool, _ say: Language) -> [String] {
        func examples(_ hosts: [String], of count: Int) -> String {
            hosts.isEmpty ? "" : " (\(hosts.joined(separator: ", "))\(count > hosts.count ? ", …" : ""))"
        }
        func point(_ label: String, _ change: RuleImport.Change) -> String? {
            change.count == 0 ? nil : label + examples(change.examples, of: change.count)
        }
        let weaker =
            isWeakening
            ? say("Weaker than now: \(found.weaker.count)")
            : say("Weaker than now, so these rules stay as they are: \(found.weaker.count)")
        var points = [
            point(say("New rules: \(found.new.count)"), found.new),
            point(say("Stricter than now: \(found.stricter.count)"), found.stricter), point(weaker, found.weaker),
            found.unchanged == 0 ? nil : say("Unchanged: \(found.unchanged)"),
        ].compactMap { $0 }
        if !found.people.isEmpty { points.append(losses(found, say)) }
        return points
            + found.leftOut.reasons.map { reason in
                "\(say(reason.phrase)): \(say.number(reason.count))\(examples(reason.examples, of: reason.count))"
            }
    }

    private static func losses(_ found: RuleImport, _ say: Language) -> String {
        let people = found.people.prefix(20).map { "@\($0.name) (\(say.number($0.follows)))" }
        let more = found.people.count > people.count ? ", …" : ""
        return say(
            "Local users who lose followers, or people whom they follow: \(people.joined(separator: ", ") + more)")
    }
}
