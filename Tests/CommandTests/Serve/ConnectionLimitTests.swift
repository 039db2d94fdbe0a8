import Testing

@testable import starling

@Suite("How many connections a server accepts") struct ConnectionLimitTests {
    @Test(
        "The configured maximum is lowered if it would leave the server too few file descriptors",
        arguments: [
            (Int.max, 32_768, 10_000), (65_536, 32_768, 10_000), (4_096, 2_880, 960), (1_024, 576, 192), (300, 111, 37),
        ])
    func within(openFiles: Int, http: Int, clients: Int) {
        let limits = ConnectionLimits(http: 32_768, clients: 10_000).within(openFiles: openFiles)
        #expect(limits == ConnectionLimits(http: http, clients: clients))
    }
}
