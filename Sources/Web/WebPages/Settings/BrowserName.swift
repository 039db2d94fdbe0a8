import Localization
import MicroblogHTTP

/// Finds the common name of a browser that calls itself `Mozilla/5.0 (Android 15; Mobile; rv:140.0) Gecko/140.0 Firefox/140.0`.
package enum BrowserName {
    /// Parts of browsers' own names. The more specific ones come first, because nearly all browsers also claim to be Safari.
    private static let browsers = [
        ("Edg", "Edge"), ("OPR/", "Opera"), ("Vivaldi/", "Vivaldi"), ("SamsungBrowser/", "Samsung Internet"),
        ("Firefox/", "Firefox"), ("FxiOS/", "Firefox"), ("CriOS/", "Chrome"), ("Chrome/", "Chrome"),
        ("Safari/", "Safari"),
    ]
    private static let systems = [
        ("iPhone", "iPhone"), ("iPad", "iPad"), ("Android", "Android"), ("CrOS", "ChromeOS"), ("Windows", "Windows"),
        ("Macintosh", "Mac"), ("Linux", "Linux"),
    ]

    package static func title(_ agent: String, _ say: Language) -> String {
        func first(_ names: [(sign: String, name: String)]) -> String? { names.first { agent.contains($0.sign) }?.name }
        switch (first(browsers), first(systems)) {
        case (let browser?, let system?): return say("\(browser) on \(system)")
        case (let browser?, nil): return browser
        case (nil, let system?): return say("A browser on \(system)")
        case (nil, nil):
            // Other programs begin with their name: `curl/8.5`.
            guard let slash = agent.firstIndex(of: "/"), !agent.hasPrefix("Mozilla") else { return say("A browser") }
            return String(agent[..<slash].prefix(40))
        }
    }
}
