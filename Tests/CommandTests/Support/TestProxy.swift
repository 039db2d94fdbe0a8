import Foundation
import Repository
import Testing

/// The recipes of docs/administration/proxies-and-tls.md, as they stand there but for places and certificates, with the real proxies.
enum TestProxy: String, CaseIterable {
    case nginx, caddy

    /// Starts it before the cluster's servers, at https://NAME:PORT. The certificate, `web.cert.pem` in the cluster's folder, is
    /// nginx' alone: Caddy makes its own.
    func start(as name: String, _ port: Int, _ cluster: TestCluster) async throws -> RunningProgram {
        let directory = cluster.directory.path
        var recipe = try recipe()
        for (number, name) in cluster.names.enumerated() {
            recipe = recipe.replacing("127.0.0.1:748\(number)", with: cluster.httpAddress(name))
        }
        switch self {
        case .nginx:
            let (certificate, key) = try await makeCertificate(for: name, in: cluster.directory)
            for (former, new) in [
                ("listen 443", "listen 127.0.0.1:\(port)"),
                ("/etc/letsencrypt/live/starling.example/fullchain.pem", certificate),
                ("/etc/letsencrypt/live/starling.example/privkey.pem", key),
            ] {
                try #require(recipe.contains(former))
                recipe = recipe.replacing(former, with: new)
            }
            let places = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map {
                "\($0)_temp_path \(directory)/nginx-\($0);\n"
            }.joined()
            let file = try cluster.directory.write(
                """
                daemon off;
                master_process off;
                pid \(directory)/nginx.pid;
                events {}
                http {
                access_log off;
                \(places)
                \(recipe)
                }
                """, to: "nginx.conf")
            return try RunningProgram(
                at: "/usr/sbin/nginx", ["-p", directory, "-c", file, "-e", "\(directory)/nginx.log"],
                in: cluster.directory)
        case .caddy:
            try #require(recipe.contains("starling.example {"))
            // Its own certificate, that nobody else is asked for and nobody told to trust.
            recipe = recipe.replacing(
                "starling.example {", with: "https://\(name):\(port) {\nbind 127.0.0.1\ntls internal")
            let file = try cluster.directory.write(
                "{\nadmin off\nauto_https disable_redirects\nskip_install_trust\n}\n\(recipe)", to: "Caddyfile")
            return try RunningProgram(
                at: "/usr/bin/caddy", ["run", "--adapter", "caddyfile", "--config", file], in: cluster.directory)
        }
    }

    private func recipe() throws -> String {
        let page = try Repository.text("docs/administration/proxies-and-tls.md")
        let begin = try #require(page.firstRange(of: "```\(rawValue)\n"))
        let end = try #require(page[begin.upperBound...].firstRange(of: "```"))
        return String(page[begin.upperBound..<end.lowerBound])
    }

    private func makeCertificate(
        for name: String, in directory: TemporaryDirectory
    ) async throws -> (certificate: String, key: String) {
        let (certificate, key) = ("\(directory.path)/web.cert.pem", "\(directory.path)/web.key.pem")
        let made = try await Program.run(
            at: "/usr/bin/openssl",
            [
                "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=\(name)", "-addext",
                "subjectAltName=DNS:\(name)", "-keyout", key, "-out", certificate,
            ], in: directory)
        try #require(made.code == 0, "\(made)")
        return (certificate, key)
    }
}
