/// The formats and features that a server supports for pictures.
public struct PictureAbilities: Equatable, Sendable {
    public var formats: Set<PictureFormat>
    /// Whether libvips is installed. Without it, pictures are shown as they were sent.
    public var hasSizes: Bool
    var sandbox: PictureSandbox

    /// Whether the kernel has both seccomp and Landlock. ffmpeg does not run without them.
    public var hasWholeSandbox: Bool { sandbox == [.calls, .files] }

    /// The abilities as text, with a line for each format and for each other property.
    var message: [UInt8] {
        let lines =
            formats.map(\.rawValue).sorted() + ["libvips \(hasSizes ? "yes" : "no")", "sandbox \(sandbox.text)"]
        return Array((lines.joined(separator: "\n") + "\n").utf8)
    }

    init(formats: Set<PictureFormat>, hasSizes: Bool, sandbox: PictureSandbox) {
        self.formats = formats
        self.hasSizes = hasSizes
        self.sandbox = sandbox
    }

    init?(message: [UInt8]) {
        let lines = String(decoding: message, as: UTF8.self).split(separator: "\n")
        guard let sandbox = lines.last, sandbox.hasPrefix("sandbox ") else { return nil }
        self.init(
            formats: Set(lines.compactMap { PictureFormat(rawValue: String($0)) }),
            hasSizes: lines.contains("libvips yes"), sandbox: PictureSandbox(text: sandbox.dropFirst(8)))
    }
}
