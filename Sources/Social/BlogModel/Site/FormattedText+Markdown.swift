import RichText

extension FormattedText {
    /// Reads Markdown, and then finds mentions, hashtags and bare links in the text that remains.
    package init(markdownSource text: String) {
        self.init(markdown: text)
        addReferences { FormattedText(plain: $0).spans }
    }
}
