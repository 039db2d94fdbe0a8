/// The reason why a picture could not be processed. The description is a sentence for the person who sent it.
public enum PictureError: Error, Equatable, Sendable {
    case unreadable
    case damaged
    case tooMuchWork
    /// No installed library reads this format.
    case unsupported(PictureFormat)
    /// The file is complete and its format is known, but the installed library does not understand it.
    case unknownLayout(PictureFormat)
    case videoOrSound
    case tooManyBytes(limit: Int)
    case tooManyPixels(limit: Int, width: Int, height: Int)
    /// Another reason, which will not go away.
    case refused(String)
    /// The same picture may be accepted later.
    case busy(String)

    public var isFinal: Bool { if case .busy = self { false } else { true } }
}

extension PictureError: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unreadable: "This is not a picture that this server can read."
        case .damaged: "This picture is damaged, or a part of it is missing. Send it again."
        case .tooMuchWork: "This picture cannot be read here: it is damaged, or takes too much work."
        case .unsupported(let format): "This server cannot read \(format.name) pictures. Save it as a JPEG first."
        case .unknownLayout(let format):
            "This server cannot read this kind of \(format.name) picture. Save it as a JPEG first."
        case .videoOrSound: "Videos and sounds cannot be posted here, only pictures."
        case .tooManyBytes(let limit):
            "An image has at most \(limit) bytes, and this one has more. Make it smaller first."
        case .tooManyPixels(let limit, let width, let height):
            "An image has at most \(limit) pixels; this one has \(width) by \(height)."
        case .refused(let reason), .busy(let reason): reason
        }
    }
}
