import WebBasics

/// Asks name servers with the program `dig`.
enum Dig {
    static let program = "/usr/bin/dig"

    struct Record: Equatable {
        /// In lower case and without the final dot, as is `value`.
        var name: String
        var type: String
        var value: String
    }

    /// - Parameter output: a line `NAME TTL CLASS TYPE VALUE` for each record.
    static func records(in output: String) -> [Record] {
        output.split(separator: "\n").compactMap { line in
            let words = line.split(whereSeparator: \.isWhitespace)
            guard words.count >= 5, words[2] == "IN", !line.hasPrefix(";") else { return nil }
            let plain = { (name: Substring) in (name.hasSuffix(".") ? name.dropLast() : name).lowercased() }
            return Record(name: plain(words[0]), type: String(words[3]), value: plain(words[4]))
        }
    }

    /// - Parameter server: a name server to ask directly, or nil for this machine's resolver.
    /// - Returns: the records of all sections, or nil if no answer comes within 2 s.
    static func ask(
        _ type: String, of name: String, at server: String? = nil, overTCP: Bool = false
    ) throws(CLIError) -> [Record]? {
        let serverArguments = server.map { ["@\($0)", "+norecurse"] } ?? []
        let options = [
            "+noall", "+answer", "+authority", "+additional", "+time=1", "+tries=2", overTCP ? "+tcp" : "+notcp",
        ]
        let result = try SystemTool(program).run(["-r"] + serverArguments + options + ["-q", "\(name).", "-t", type])
        return result.code == 0 ? records(in: result.output) : nil
    }

    /// The addresses of the name servers to which the parent zone delegates a name. A resolver would repeat the zone's own NS records instead.
    /// - Returns: nil if no name server of the parent zone answers.
    static func delegation(of name: String) throws(CLIError) -> Set<IPAddress>? {
        for server in try parentServers(of: name).prefix(3) {
            guard let records = try ask("NS", of: name, at: server) else { continue }
            let hosts = records.filter { $0.type == "NS" && $0.name == name }.map(\.value)
            return Set(
                hosts.flatMap { host in
                    let glue = records.filter { $0.name == host }.compactMap { IPAddress($0.value) }
                    return glue.isEmpty ? Machine.lookUp(host) : glue
                })
        }
        return nil
    }

    private static func parentServers(of name: String) throws(CLIError) -> [String] {
        let labels = name.split(separator: ".")
        for count in labels.indices.dropFirst() {
            let parent = labels.dropFirst(count).joined(separator: ".")
            guard let records = try ask("NS", of: parent) else { return [] }
            let servers = records.filter { $0.type == "NS" && $0.name == parent }.map(\.value)
            if !servers.isEmpty { return servers }
        }
        return []
    }
}
