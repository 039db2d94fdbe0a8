import HTTPServer
import HTTPMessages
import Localization
import Microblog

extension Language {
    package func callAsFunction(_ problem: BlogError) -> String { self(problem.phrase) }
    package func callAsFunction(_ problem: PostError) -> String { self(problem.phrase.sentence) }

    /// Tells users who did something too often how long they must wait.
    func waiting(_ error: APIError) -> String { self(Self.waiting(error)) }

    static func waiting(_ error: APIError) -> Phrase {
        let seconds = error.headers[.retryAfter].flatMap { Int($0) } ?? 60
        return Phrase("You have done this too often. Try again in \(max(1, (seconds + 58) / 60)) minutes.")
    }
}
