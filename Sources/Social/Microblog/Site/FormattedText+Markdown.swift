import RichText

extension FormattedText {
    /// Reads a text that an admin wrote in Markdown.
    package init(markdownSource text: String) { self.init(markdown: FormattedText(plain: text)) }
}
