import ArgumentParser
import Pictures

/// Servers start this command for each uploaded picture: see `PictureProcessor`.
struct PictureWorkerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "picture", abstract: "Make sizes of the picture on standard input.",
        discussion: """
            Servers do this with each picture that somebody sends. By hand it says why one is refused:

              starling picture < photo.heic | head -2
            """, shouldDisplay: false)

    @Flag(help: "Say what can be read, and how the process that reads it is held.") var formats = false
    @Option(help: "What it is for: post, avatar or header.") var use = PictureRequest.Use.post
    @Option(help: "Bytes that it may have.") var most = ProcessedPicture.byteLimit
    @Flag(help: "Make only a small one.") var keep = false

    func run() {
        if formats { PictureCommand.writeAbilities() }
        PictureCommand.run(PictureRequest(use, byteLimit: most, keepsFile: keep))
    }
}

extension PictureRequest.Use: ExpressibleByArgument {}
