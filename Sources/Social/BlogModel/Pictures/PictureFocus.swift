import BlogText
import Localization

/// The point of a picture that stays visible if it is cropped: from -1 (left, bottom) to 1 (right, top), with 0 in the
/// middle.
package struct PictureFocus: Equatable, Sendable {
    package var x: Double
    package var y: Double

    /// Reads a focus in the form that applications send: `0.25,-0.5`.
    package init(_ text: String) throws(BlogError) {
        let numbers = text.split(separator: ",").map { Double(String($0).trimmed) ?? .nan }
        guard numbers.count == 2, numbers.allSatisfy((-1...1).contains) else {
            throw BlogError(.invalid, "A focus is two numbers from -1 to 1, such as 0.25,-0.5.")
        }
        x = numbers[0]
        y = numbers[1]
    }

    package var text: String { "\(x),\(y)" }
}
