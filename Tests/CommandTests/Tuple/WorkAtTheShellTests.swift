import Foundation
import Testing

/// Locks and jobs for other commands.
@Suite struct WorkAtTheShellTests {
    @Test("A command runs under a lock, with a higher token each time, and nobody else's does meanwhile")
    func locks() async throws {
        try await withSharedCluster { cluster in
            func lock(_ arguments: String...) async throws -> Program.Result {
                try await cluster.run(["lock", "db"] + arguments)
            }
            let first = try await lock("--", "sh", "-c", "echo $FENCING_TOKEN; exit 7")
            #expect(first.code == 7, "\(first)")
            let token = try #require(UInt64(first.output.dropLast()))

            let input = Pipe()
            let holder = try RunningProgram(
                ["lock", "db", "--holder", "me", "--", "sh", "-c", "echo begun; read line; echo $line"],
                in: cluster.directory, environment: cluster.environment(), input: input)
            try await holder.waitUntil(says: "begun")
            let other = try await lock("--timeout", "0", "--", "echo", "mine, too")
            #expect(
                other.code == 3 && other.output.isEmpty && other.errors.contains("held by somebody else"), "\(other)")
            let seen = try await cluster.run(["tuple", "read", "locks", #"["lock","db",null]"#])
            #expect(seen.output == "[\"lock\",\"db\",\"me\"]\n")
            let (directory, environment) = (cluster.directory, cluster.environment())
            async let next = Program.run(
                ["lock", "db", "--keep", "60", "--", "sh", "-c", "echo $FENCING_TOKEN"], in: directory,
                environment: environment)
            try input.fileHandleForWriting.write(contentsOf: Data("done\n".utf8))
            #expect(try await holder.end() == 0 && holder.said.hasSuffix("done\n"))
            #expect(try #require(UInt64(try await next.output.dropLast())) > token)
            #expect(try await lock("--timeout", "0.1", "--", "true").code == 3, "it is kept for a minute")

            let line = Pipe()
            let robbed = try RunningProgram(
                ["lock", "robbed", "--lease", "600", "--", "sh", "-c", "echo begun; read line"], in: directory,
                environment: environment, input: line)
            try await robbed.waitUntil(says: "begun")
            #expect(try await cluster.run(["tuple", "take", "locks", #"["lock","robbed",null]"#]).code == 0)
            try line.fileHandleForWriting.write(contentsOf: Data("done\n".utf8))
            _ = try await robbed.end()
            #expect(robbed.said.contains("another program may have had the lock robbed"))

            let missing = try await cluster.run(["lock", "other", "--", "no-such-program"])
            #expect(missing.code == 1 && missing.errors.contains("cannot start no-such-program"), "\(missing)")
            #expect(try await cluster.run(["lock", "other", "--timeout", "0", "--", "true"]).code == 0)
            #expect(try await lock().code == 2)
        }
    }

    @Test("A lock is free after its holder's death, and a command is told to end when the lock may be another's")
    func deaths() async throws {
        try await withCluster(servers: 1) { cluster in
            let (directory, environment) = (cluster.directory, cluster.environment())
            let command = ["lock", "db", "--lease", "1", "--", "sh", "-c", "echo begun; exec sleep $0"]
            // Its command outlives it, and is waited for.
            let dying = try RunningProgram(command + ["1"], in: directory, environment: environment)
            try await dying.waitUntil(says: "begun")
            dying.kill()
            let second = try RunningProgram(command + ["60"], in: directory, environment: environment)
            try await second.waitUntil(says: "begun")
            cluster.kill("a")
            #expect(try await second.end() == 128 + SIGTERM)
            #expect(second.said.contains("the lock db may be lost"))
        }
    }

    @Test("A signal reaches a script's running step, and the lock is held until that step has ended")
    func steps() async throws {
        try await withSharedCluster { cluster in
            // The step is still cleaning up when its script has ended.
            let step = "trap 'sleep 1; echo cleaned; exit' TERM; sh -c 'echo begun; exec sleep 60'"
            let holder = try RunningProgram(
                ["lock", "steps", "--", "sh", "-c", #"sh -c "$0"; echo done"#, step], in: cluster.directory,
                environment: cluster.environment())
            try await holder.waitUntil(says: "begun")
            holder.send(SIGTERM)
            #expect(try await cluster.run(["lock", "steps", "--", "true"]).code == 0)
            #expect(holder.said.contains("cleaned"))
            #expect(try await holder.end() == 128 + SIGTERM)
        }
    }

    @Test("A job is gone when the command that works on it succeeds, and back when it fails")
    func jobs() async throws {
        try await withSharedCluster { cluster in
            #expect(try await cluster.run(["tuple", "write", "resizing", #"["resize","a cat.png",640]"#]).code == 0)
            let template = #"["resize",null,null]"#
            let take = ["tuple", "take", "resizing", template, "--"]
            let failed = try await cluster.run(take + ["sh", "-c", "exit 9"])
            #expect(failed.code == 9, "\(failed)")
            let done = try await cluster.run(take + ["printf", "<%s>"])
            #expect(done.code == 0 && done.output == "<resize><a cat.png><640>", "\(done)")
            #expect(try await cluster.run(take + ["echo"]).code == 3)
        }
    }

    @Test("Exactly one of many concurrent writes with --if-absent succeeds")
    func absence() async throws {
        try await withSharedCluster { cluster in
            let run = [
                "tuple", "write", "runs", #"["backup","Monday"]"#, "--lease", "60", "--if-absent",
                #"["backup","Monday"]"#,
            ]
            let (directory, environment) = (cluster.directory, cluster.environment())
            async let first = Program.run(run, in: directory, environment: environment).code
            async let second = Program.run(run, in: directory, environment: environment).code
            let codes = try await [first, second]
            #expect(codes.sorted() == [0, 3])
            #expect(try await cluster.run(run + ["--key", "k"]).code == 2)
        }
    }
}
