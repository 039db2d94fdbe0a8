import Federation
import Microblog
import Pictures
import RichText

/// A version of a remote file that the proxy makes. It is named in the query, which servers of earlier releases ignore.
package enum ProxiedVersion: String, Sendable {
    /// A picture in the size for lists. An animation stays as it is.
    case small
    /// The same without any animation, or a frame of a video.
    case still

    package static let parameter = "as"
    /// The parameter with the name of the `BlurredPoster` that stands in for a frame.
    package static let blurParameter = "or"

    fileprivate func address(of original: String) -> String { "\(original)?\(Self.parameter)=\(rawValue)" }
}

extension ShownPicture {
    /// The version for lists, or the poster of a video; nil if there is none.
    package var preview: (address: String, width: Int, height: Int)? {
        if let small { return (small.address, small.width, small.height) }
        guard origin != nil else { return nil }
        let area = Double(image.width) * Double(image.height)
        let scale = min(1, (Double(ProcessedPicture.smallArea) / max(area, 1)).squareRoot())
        func side(_ length: Int) -> Int { max(min(length, 1), Int(Double(length) * scale)) }
        let (width, height) = (side(image.width), side(image.height))
        switch kind.traits.presentation {
        case .picture:
            return area > 0 && scale == 1 ? nil : (ProxiedVersion.small.address(of: address), width, height)
        case .videoPlayer:
            let blur = "&\(ProxiedVersion.blurParameter)=\(BlurredPoster.name(blurhash))"
            return (ProxiedVersion.still.address(of: address) + blur, width, height)
        case .audioPlayer, .link: return nil
        }
    }
}

extension CustomEmoji {
    /// The same emoji without its animation.
    package var still: CustomEmoji {
        CustomEmoji(code, url: url.hasPrefix("/media/") ? url + "/small" : ProxiedVersion.still.address(of: url))
    }
}
