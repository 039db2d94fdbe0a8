import CommandArguments
import Sodium
import StarlingClient
import TupleJSON
import TupleSpace

struct WriteRequest: TupleRequest {
    static let name = "write"
    static let abstract = "Write a tuple, and print its id and position."
    static let examples = [
        TupleExample("blog", #"["alice","distsys","hi"]"#),
        TupleExample("jobs", #"["resize","photo-17"] --lease 60"#, "for a minute"),
        TupleExample("runs", #"["backup","Monday"] --if-absent ["backup","Monday"]"#, "once"),
    ]
    static let remarks = """
        Returns when a majority of the servers has the tuple on disk. If you repeat the command with the same --key within \
        an hour, it writes nothing and prints the same id. With --if-absent it exits with 3 if there is a match.
        """

    @Argument(help: "The tuple, a JSON array.")
    var tuple: String
    @Option(help: ArgumentHelp("An idempotency key, 1 to 255 bytes.", valueName: "text"))
    var key: String?
    @Option(
        help: ArgumentHelp("The tuple expires after this time, unless its lease is renewed.", valueName: "seconds")
    )
    var lease: String?
    @Option(help: ArgumentHelp("Write only if no tuple matches this template.", valueName: "template"))
    var ifAbsent: String?

    func validate() throws {
        if ifAbsent != nil, key != nil { throw ValidationError("--if-absent and --key do not go together") }
    }

    func prepare(in space: String, _ output: TupleOutput) throws -> TupleAction {
        let tuple = try TupleArguments.tuple(tuple)
        let lease = try lease.map { try TupleArguments.lease($0) }
        if let ifAbsent {
            let template = try TupleArguments.template(ifAbsent)
            return { client in
                let lease = lease.map(Timeout.milliseconds) ?? .forever
                guard let result = try await client.space(space).writeTuple(tuple, lease: lease, ifAbsent: template)
                else {
                    throw CLIError(.notFound, "a tuple in space \(space) matches, so nothing was written")
                }
                output.show(result, of: tuple)
            }
        }
        let key = key.map { text in
            var hash = SHA256()
            hash.update(
                Array("write\0\(space)\0\(JSONText.json(tuple).text)\(lease.map { "\0\($0)" } ?? "")".utf8))
            return IdempotencyKey(key: text, digest: hash.finalize())
        }
        return { client in output.show(try await client.write(tuple, to: space, lease: lease, key: key), of: tuple) }
    }
}

struct RenewRequest: TupleRequest {
    static let name = "renew"
    static let abstract = "Renew or end the lease of a tuple."
    static let examples = [
        TupleExample("jobs", "117203398656 --lease 60"),
        TupleExample("jobs", "117203398656 --lease forever", "it never expires"),
    ]
    static let remarks = "Exits with 3 if there is no such tuple, or its lease has ended."

    @Argument(help: "The tuple's id.")
    var id: String
    @Option(help: ArgumentHelp("Time until the tuple expires: seconds, or forever.", valueName: "seconds"))
    var lease: String

    func prepare(in space: String, _ output: TupleOutput) throws -> TupleAction {
        let id = try TupleArguments.id(id)
        let lease =
            lease == "forever" ? Timeout.forever : .milliseconds(try TupleArguments.lease(lease, orForever: true))
        return { client in
            guard try await client.renew(id, in: space, lease: lease).isPresent else {
                throw CLIError.noTuple(id, in: space)
            }
            output.line(output.json ? (["id": .string(id.description)] as JSON).text : "id \(id)")
        }
    }
}

struct ReplaceRequest: TupleRequest {
    static let name = "replace"
    static let abstract = "Replace a tuple; the new one keeps its id and lease."
    static let examples = [TupleExample("jobs", #"117203398656 ["resize","photo-17","done"]"#)]
    static let remarks = "Exits with 3 if there is no such tuple."

    @Argument(help: "The id of the tuple to replace.")
    var id: String
    @Argument(help: "The new tuple, a JSON array.")
    var tuple: String

    func prepare(in space: String, _ output: TupleOutput) throws -> TupleAction {
        let id = try TupleArguments.id(id)
        let tuple = try TupleArguments.tuple(tuple)
        return { client in
            guard let result = try await client.replace(id, in: space, with: tuple) else {
                throw CLIError.noTuple(id, in: space)
            }
            output.show(result, of: tuple)
        }
    }
}
