import Foundation

/// Videos and sounds that ffmpeg makes for a test.
public enum SampleVideo {
    public struct Failure: Error {
        var arguments: String
    }

    /// A second of 96 by 64 pixels. The left half is red, and the right half blue.
    public static let silent = "-f lavfi -i color=red:96x64:d=1:r=10,drawbox=48:0:48:64:blue:fill"
    public static let sound = "-f lavfi -i sine=d=1"
    public static let clip = "\(silent) \(sound)"

    /// - Parameters:
    ///   - arguments: ffmpeg's options, separated by spaces.
    ///   - input: the content of the file `input`.
    public static func bytes(_ arguments: String, as fileExtension: String = "mp4", input: [UInt8] = []) throws
        -> [UInt8]
    {
        let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try Data(input).write(to: folder.appending(path: "input"))
        let output = folder.appending(path: "output.\(fileExtension)")
        let options = arguments.split(separator: " ").map { $0 == "input" ? "\(folder.path)/input" : String($0) }
        let process = try Process.run(
            URL(filePath: "/usr/bin/env"), arguments: ["ffmpeg", "-nostdin", "-v", "error"] + options + [output.path])
        process.waitUntilExit()
        guard process.terminationStatus == 0 else { throw Failure(arguments: arguments) }
        return Array(try Data(contentsOf: output))
    }

    /// The same video as a phone saves it: turned by a quarter, and with its place.
    public static func fromPhone(_ video: [UInt8]) throws -> [UInt8] {
        var file = try bytes(
            "-i input -c copy -metadata location=+48.8584+002.2945/ -metadata:s:v handler_name=at48.8584 -timecode 01:00:00:00",
            as: "mov", input: video)
        // ffmpeg 5 and 7 have no common option for the rotation. Its matrix is 40 bytes into the header of the first track.
        guard let header = file.firstRange(of: Array("tkhd".utf8)) else { throw Failure(arguments: "no track") }
        let quarterTurn: [Int32] = [0, -0x10000, 0, 0x10000, 0]
        let matrix = quarterTurn.flatMap { withUnsafeBytes(of: $0.bigEndian) { Array($0) } }
        let start = header.upperBound + 40
        file.replaceSubrange(start..<start + matrix.count, with: matrix)
        return file
    }
}
