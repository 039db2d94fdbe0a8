import WebBasics

/// An address that one machine at a time has, and the file with which keepalived passes it on by VRRP (RFC 5798).
struct FloatingAddress {
    let plan: SetupPlan
    let address: IPAddress
    /// This machine's network that contains the address.
    let network: LocalNetwork

    /// - Parameter networks: this machine's networks.
    /// - Throws: if no machine of these networks can have the address.
    init(_ address: IPAddress, _ plan: SetupPlan, networks: [LocalNetwork]) throws(CLIError) {
        let others = networks.filter { $0.address != address }
        guard let network = others.first(where: { $0.contains(address) }) else {
            guard others.count == networks.count else {
                throw CLIError(
                    .wrongUsage,
                    "the floating address \(address) is in use by server \(plan.name): choose an unused one")
            }
            let list = others.isEmpty ? "none" : others.map(\.description).joined(separator: ", ")
            throw CLIError(
                .wrongUsage,
                "the floating address \(address) is in no network of this machine (\(list)). For machines in different networks, use --dns-failover."
            )
        }
        guard !network.reserves(address) else {
            throw CLIError(
                .wrongUsage,
                "the floating address \(address) stands for the whole network \(network): choose an unused one within it"
            )
        }
        self.plan = plan
        self.address = address
        self.network = network
    }

    var isVersion6: Bool { address.bytes.count == 16 }

    /// The number by which the machines recognize each other's announcements, 1 to 255.
    var routerID: UInt8 { max(1, address.bytes.last ?? 1) }

    /// A machine whose server can write outranks one whose server is only alive, and that one outranks the rest. No check disqualifies a machine,
    /// so one of them keeps the address even if no server can write. Among equals, the address stays where it is.
    ///
    /// All priorities are below VRRP's default of 100, so these machines never outrank a router that happens to have the same id. They announce
    /// themselves by multicast, so the file does not depend on the members.
    var configuration: String {
        let checks = [(name: "alive", path: "/livez"), (name: "ready", path: "/health")].map { check in
            let command = HealthProbe.command(
                check.path, at: isVersion6 ? "::1" : "127.0.0.1", isVersion6: isVersion6, plan)
            return """
                vrrp_script \(check.name) {
                  script "\(command.joined(separator: " "))"
                  interval 2
                  timeout 2
                  fall 2
                  rise 2
                  weight 40
                  init_fail
                }
                """
        }
        // With a prefix of full length, the machine's own connections do not start from the address, and so survive its move.
        return """
            # `starling setup` rewrites this file.
            global_defs {
              vrrp_version 3
              enable_script_security
              script_user nobody nogroup
            }
            \(checks.joined(separator: "\n"))
            vrrp_instance starling {
              interface \(network.interface)
              virtual_router_id \(routerID)
              priority 10
              advert_int 1
              garp_master_refresh 60
              virtual_ipaddress {
                \(address)/\(address.bytes.count * 8)
              }
              track_script {
                alive
                ready
              }
            }

            """
    }
}
