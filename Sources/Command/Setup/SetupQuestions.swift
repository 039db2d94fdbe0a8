import Cluster
import Glibc
import HTTPServer
import WebBasics
import ZeroMQ

/// Asks the person at the terminal for all values that the flags do not give. Return accepts the value in brackets.
struct SetupQuestions {
    /// Whether to ask. Otherwise, missing values come from the earlier setup, or are the defaults.
    let isAsking: Bool
    /// The cluster that the machine joins. Its invitation has the answers, so they need no terminal and no confirmation.
    let joining: JoinTarget?

    /// - Returns: the plan, and the number of machines that the cluster will have.
    func complete(_ draft: SetupDraft, _ command: SetupCommand) throws(CLIError) -> (SetupPlan, machines: Int) {
        var plan = draft.plan
        var machines = command.machines ?? 1
        guard isAsking else {
            // Without DNS failover, a site that had it would come back only after its NS records were removed.
            if !command.choosesFailover, joining == nil, draft.former.isEmpty,
                FailoverSetup(plan, former: nil, nil).suitabilityOfNameServer == .usedBefore
            {
                plan.failover = .dns
            }
            return (plan, machines)
        }
        guard isatty(STDIN_FILENO) == 1 else {
            if joining != nil { return (plan, machines) }
            throw CLIError(
                .wrongUsage, "there is no terminal to ask questions at: use --yes, and flags to change the defaults")
        }
        try askForAddress(&plan, isGiven: command.address != nil)
        guard joining == nil else {
            // The line of an operator on another computer does not say how the pages are encrypted.
            if plan.pages == .plain { plan.pages = try askForPages(plan) }
            return (plan, machines)
        }
        if command.publicAddress == nil {
            plan.publicAddress = try ask(
                "Public name of the site, such as social.example.org, or none",
                plan.publicAddress?.description ?? "none"
            ) { text throws(CLIError) in text == "none" ? nil : try SetupDraft.publicAddress(text) }
        }
        if command.pages == nil { plan.pages = try askForPages(plan) }
        if command.machines == nil, draft.former.isEmpty {
            machines = plan.publicAddress == nil ? try askForMachines() : Machine.meansLoopback(plan.address) ? 1 : 3
        }
        if !command.choosesFailover, plan.publicAddress != nil || machines > 1 || !draft.former.isEmpty {
            plan.failover = try askForFailover(plan, isNew: draft.former.isEmpty)
        }
        return (plan, machines)
    }

    /// A public address is right for all other machines. A private one is right for a member in the same network.
    private func askForAddress(_ plan: inout SetupPlan, isGiven: Bool) throws(CLIError) {
        let isPublic = IPAddress(plan.address).map { !$0.isPrivate && !$0.isLoopback && Machine.has("\($0)") } ?? false
        let isNeighbour = joining.flatMap { Machine.neighbour(of: $0.address.host) } == plan.address
        if !isGiven, !isPublic, !isNeighbour {
            plan.address = try ask("Address of this machine, for the other servers", plan.address) { $0 }
        }
        if plan.listen == nil, !Machine.lookUp(plan.address).isEmpty, !Machine.has(plan.address) {
            let question = "This machine does not have \(plan.address). Does a router forward it here (NAT)"
            if try ask(question, "no", { ["y", "yes"].contains($0.lowercased()) }) { plan.listen = "*" }
        }
    }

    private func askForMachines() throws(CLIError) -> Int {
        try ask("How many machines will the cluster have", "1") { text throws(CLIError) in
            guard let count = Int(text), (1...9).contains(count) else {
                throw CLIError(.wrongUsage, "a number from 1 to 9; three survive the failure of one")
            }
            return count
        }
    }

    private func askForFailover(_ plan: SetupPlan, isNew: Bool) throws(CLIError) -> Failover? {
        let suitability =
            plan.failover == nil ? FailoverSetup(plan, former: nil, nil).suitabilityOfNameServer : .suitable
        Terminal.say(
            """
            Once the site has several machines, how should visitors reach it when one fails?
              1  DNS failover: the machines answer for the name, and leave out any that fails
              2  a floating address, for machines in one network of your own
              3  an address record for each machine, or a load balancer
            """)
        switch suitability {
        case .suitable: break
        case .usedBefore:
            Terminal.say("1 is suggested, because the name's NS records show that the site had it before.")
        case .doubtful(let reason): Terminal.say("1 is not suggested, because \(reason).")
        }
        let suggestion = suitability == .usedBefore || isNew && suitability == .suitable ? "1" : "3"
        switch try askOneOfThree(plan.failover.map { $0 == .dns ? "1" : "2" } ?? suggestion) {
        case "1": return .dns
        case "2":
            let former = plan.failover?.floatingAddress
            let address = try ask("An unused address of that network", former?.description ?? "") {
                text throws(CLIError) in try Failover.floatingAddress(text)
            }
            return address == former ? plan.failover : .floating(address, isForwarded: plan.isForwarded)
        default: return nil
        }
    }

    private func askOneOfThree(_ defaultAnswer: String) throws(CLIError) -> String {
        try ask("Which", defaultAnswer) { text throws(CLIError) in
            guard ["1", "2", "3"].contains(text) else { throw CLIError(.wrongUsage, "1, 2 or 3") }
            return text
        }
    }

    private func askForPages(_ plan: SetupPlan) throws(CLIError) -> SetupPlan.Pages {
        guard let address = plan.publicAddress else { return .plain }
        let defaultAnswer =
            switch plan.pages {
            case .plain, .acme: "1"
            case .certificate: "2"
            case .proxy: "3"
            }
        Terminal.say(
            """
            The certificate for \(address.name):
              1  get one from Let's Encrypt, and renew it (you agree to its terms)
              2  I have one
              3  a proxy in front of this server has it
            """)
        switch try askOneOfThree(defaultAnswer) {
        case "1": return .acme
        case "2":
            var former = ("", "")
            if case .certificate(let file, let key) = plan.pages { former = (file, key) }
            return .certificate(
                try ask("File with the certificate and the intermediate ones", former.0, Self.path),
                key: try ask("File with its key", former.1, Self.path))
        default:
            var former = "127.0.0.1"
            if case .proxy(let addresses) = plan.pages { former = addresses }
            return .proxy(try ask("Address from which the proxy comes", former) { $0 })
        }
    }

    private static func path(_ text: String) throws(CLIError) -> String {
        guard text.hasPrefix("/") else { throw CLIError(.wrongUsage, "a path that begins with /") }
        return text
    }

    /// Repeats the question until the answer is usable.
    private func ask<Answer>(
        _ question: String, _ defaultAnswer: String, _ read: (String) throws(CLIError) -> Answer
    ) throws(CLIError) -> Answer {
        while true {
            Terminal.progress("\(question)\(defaultAnswer.isEmpty ? "" : " [\(defaultAnswer)]"): ")
            guard let line = readLine() else { throw CLIError(.failed, "nothing was changed") }
            let text = line.filter { !$0.isWhitespace }
            do throws(CLIError) {
                return try read(text.isEmpty ? defaultAnswer : text)
            } catch {
                Terminal.say("  \(error.text)")
            }
        }
    }

    func confirm() throws(CLIError) {
        guard isAsking, joining == nil else { return }
        Terminal.progress("Do this? [yes]: ")
        guard let answer = readLine(), ["", "y", "yes"].contains(answer.lowercased()) else {
            throw CLIError(.failed, "nothing was changed")
        }
    }
}
