/// The steps of a schedule with one design, and the result.
package struct Story: Sendable, Equatable {
    /// A short description of the design.
    package let design: String
    /// The lifelines of the diagram.
    package let places: [String]
    package internal(set) var steps: [Step] = []
    /// The contents of each place at the end, and all takes, one per line.
    package internal(set) var ending: [String] = []
    /// Empty if there were no problems.
    package internal(set) var problems: [Problem] = []

    init(design: String, places: [String]) {
        self.design = design
        self.places = places
    }
}

/// A step of a story, for the narration and the diagrams.
package struct Step: Sendable, Equatable {
    package enum Shape: Sendable, Equatable {
        /// Places are numbers in the story's list.
        case message(from: Int, to: [Int])
        case lost(from: Int, to: Int)
        case note(at: Int)
        /// The lifeline is broken from here on, until the place starts again.
        case stop(at: Int)
        case start(at: Int)
    }

    package var shape: Shape
    /// A short text for the diagram.
    package var label: String
    package var sentence: String
    /// Whether the step shows a problem.
    package var isTrouble: Bool

    init(_ shape: Shape, _ label: String, _ sentence: String, isTrouble: Bool = false) {
        self.shape = shape
        self.label = label
        self.sentence = sentence.asSentence
        self.isTrouble = isTrouble
    }
}

extension String {
    /// The text with a capital letter at its beginning.
    var asSentence: String { prefix(1).uppercased() + dropFirst() }
}
