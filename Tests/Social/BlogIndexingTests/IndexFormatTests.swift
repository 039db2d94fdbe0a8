import Testing

@testable import BlogIndexing

@Suite("The format of the index file")
struct IndexFormatTests {
    /// Renaming or reordering a stored table changes the format. Every server then rebuilds its index at the upgrade,
    /// which takes minutes on a large site. If that is intended, say so in the change log, and change this number.
    @Test("is the one that release 0.7.0 writes")
    func format() {
        #expect(IndexStore.format == 0x7034_aee9_188c_2283)
    }
}
