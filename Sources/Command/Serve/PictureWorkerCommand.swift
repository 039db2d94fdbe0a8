import CommandArguments
import Pictures

/// Servers start this command for each uploaded picture: see `PictureProcessor`.
struct PictureWorkerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "picture", abstract: "Decode and resize the picture on standard input.",
        discussion: """
            Servers run this for each uploaded picture. Run it yourself to see why one is refused:

              starling picture < photo.heic | head -2
            """, shouldDisplay: false)

    @Flag(help: "Print the supported formats, and how the decoding process is sandboxed.") var formats = false
    @Option(help: "The picture's purpose: post, avatar, header or icon.") var use = PictureRequest.Use.post
    @Option(help: "The maximum size in bytes.") var most = ProcessedPicture.byteLimit
    @Flag(help: "Make only a thumbnail.") var keep = false
    @Option(help: "The memory limit in MiB.") var mebibytes = UInt16(MediaBudget.full.pictureMebibytes)

    func run() {
        if formats { PictureCommand.writeAbilities() }
        PictureCommand.run(PictureRequest(use, byteLimit: most, keepsFile: keep), mebibytes: Int(mebibytes))
    }
}

extension PictureRequest.Use: ExpressibleByArgument {}
