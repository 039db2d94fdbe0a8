/// The stylesheet as pages contain it, without comments, needless spaces and the zero of `0.5rem`.
enum PageStyle {
    /// - Parameter style: comments must have their own lines. Quoted texts must not contain braces, fractions, or spaces after punctuation.
    static func packed(_ style: String) -> String {
        let lines = style.split(separator: "\n").map { $0.drop { $0 == " " } }.filter { !$0.hasPrefix("/*") }
        let packed = [" {", "{ ", " }", "} ", "; ", ": ", ", "].reduce(lines.joined()) { text, sign in
            text.replacing(sign, with: sign.filter { $0 != " " })
        }.replacing(";}", with: "}")
        return [" 0.", ":0.", "(0.", ",0.", "-0."].reduce(packed) { text, sign in
            text.replacing(sign, with: sign.filter { $0 != "0" })
        }
    }
}
