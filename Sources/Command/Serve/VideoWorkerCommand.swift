import CommandArguments
import Pictures

/// Servers start ffmpeg through this command: see `VideoProcessor`.
struct VideoWorkerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "video", abstract: "Run ffmpeg or ffprobe in the sandbox.",
        discussion: """
            Servers run this for each uploaded video or sound. Standard input and output must be files. Run it yourself to test the sandbox:
              starling video -- /usr/bin/ffprobe /proc/self/fd/0 < clip.mov > report.txt
            """, shouldDisplay: false)

    @Flag(help: "Allow hours of processor time, at the lowest priority.") var conversion = false
    @Option(help: "The memory limit in MiB.") var mebibytes = UInt16(MediaBudget.full.videoMebibytes)
    @Argument(help: "The program's path and its arguments.") var command: [String]

    func run() { VideoCommand.run(command, isConversion: conversion, mebibytes: Int(mebibytes)) }
}
