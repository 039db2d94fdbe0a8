import Glibc
import InputFiles
import Synchronization
import StarlingThreads

/// Makes the stored versions of pictures, each in its own process in a sandbox. If a file crashes its decoder, or needs too much time or memory, this
/// harms nobody but the person who sent it.
public final class PictureProcessor: Sendable {
    public enum Worker: Sendable {
        /// The path of `starling`, whose hidden command `picture` does the work.
        case program(String)
        /// Without a sandbox, and only for tests.
        case thisProcess(withVips: Bool)
    }

    private static let missingVips =
        "libvips is not installed, so pictures are not resized or cropped, and HEIC and AVIF are refused. "
        + "Install it (on Debian: apt-get install libvips42), and restart the server"

    private let worker: Worker
    private let budget: MediaBudget
    private let log: @Sendable (String) -> Void
    private let asked = Mutex<Task<PictureAbilities, any Error>?>(nil)
    private let known = Mutex<PictureAbilities?>(nil)

    /// - Parameter log: receives messages for operators.
    public init(_ worker: Worker, budget: MediaBudget = .full, log: @escaping @Sendable (String) -> Void = { _ in }) {
        self.worker = worker
        self.budget = budget
        self.log = log
    }

    /// The abilities, which are looked up once for all callers. After libvips was installed, the server has to be started again.
    /// - Returns: nil if they cannot be found out now.
    public func abilities() async -> PictureAbilities? {
        let asking = asked.withLock { asked in
            let asking = asked ?? Task { [worker, log] in try await Self.abilities(of: worker, log) }
            asked = asking
            return asking
        }
        if let abilities = try? await asking.value {
            known.withLock { $0 = abilities }
            return abilities
        }
        // The next caller tries again.
        asked.withLock { if $0 == asking { $0 = nil } }
        return nil
    }

    /// The abilities for callers that cannot wait. Nil before they were looked up.
    public var knownAbilities: PictureAbilities? { known.withLock { $0 } }

    private static func abilities(
        of worker: Worker, _ log: @escaping @Sendable (String) -> Void
    ) async throws -> PictureAbilities {
        switch worker {
        case .thisProcess(let withVips):
            let hasVips = withVips && VipsImage.isPresent
            return PictureAbilities(
                formats: Set(PictureReader.formats(withVips: hasVips)), hasSizes: hasVips, sandbox: [])
        case .program(let path):
            let said = try await run(path, ["picture", "--formats"], input: nil, log)
            guard let abilities = PictureAbilities(message: said) else { throw PictureError.unreadable }
            if let warning = abilities.sandbox.warning { log(warning) }
            if !abilities.hasSizes { log(missingVips) }
            return abilities
        }
    }

    public func process(_ file: TemporaryFile, _ request: PictureRequest) async throws -> ProcessedPicture {
        switch worker {
        case .thisProcess(let withVips):
            try PictureReader.read(try file.bytes(), request, withVips: withVips && VipsImage.isPresent)
        case .program(let path):
            try await budget.inTurn {
                try ProcessedPicture(
                    message: await Self.run(path, PictureCommand.arguments(request, budget), input: file, log))
            }
        }
    }

    private static func run(
        _ path: String, _ arguments: [String], input: TemporaryFile?, _ log: @escaping @Sendable (String) -> Void
    ) async throws -> [UInt8] {
        try await blocking {
            let process = try PictureProcess(path, arguments, input: input?.descriptor)
            return try process.output(within: .seconds(60), log: log)
        }
    }
}
