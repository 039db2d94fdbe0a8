import Testing

@testable import HTTPServer
@testable import MicroblogHTTP

@Suite("The style of pages")
struct PageStyleTests {
    @Test("is minified: comments and needless white space are removed")
    func packed() {
        let style = """
            /* Ink, on paper. */
            a, b > c { color: red; margin: 0 auto 0.5rem -0.25rem; }
            @media (min-width: 60rem) {
              [dir=rtl] .next::after { content: " ←"; }
            }
            """
        let packed =
            "a,b > c{color:red;margin:0 auto .5rem -.25rem}@media (min-width:60rem){[dir=rtl] .next::after{content:\" ←\"}}"
        #expect(PageStyle.packed(style) == packed)
    }

    @Test("does not use :not(:last-child), which browsers cannot decide while a page is loading")
    func loading() {
        // An import writes its progress to the page for a minute.
        #expect(PageStyle.settings.contains(".import > .progress:has(~ *){display:none}"))
        #expect(!(Asset.style + PageStyle.settings).contains(":not(:last-child)"))
    }

    @Test("is small, as every page carries it")
    func size() {
        #expect(Asset.style.utf8.count < 31_000, "\(Asset.style.utf8.count)")
        #expect(!Asset.style.contains("*/") && Asset.style.contains(".post{"))
    }
}
