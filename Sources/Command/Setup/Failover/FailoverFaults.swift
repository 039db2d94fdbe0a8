import HTTPServer
import WebBasics
import ZeroMQ

/// Finds the faults of a failover that only root on this machine can see. `NameCheck` finds the others.
struct FailoverFaults {
    static let arping = "/usr/bin/arping"

    let plan: SetupPlan

    func all() throws(CLIError) -> [String] {
        guard let failover = plan.failover else { return [] }
        let service = FailoverService(failover)
        guard service.missingPackages.isEmpty else {
            return [
                "\(service.missingPackages.joined(separator: ", ")) must be installed: repeat `sudo starling setup`"
            ]
        }
        let own =
            service.isActive ? [] : ["\(service.unit) does not run here: see `sudo journalctl -u \(service.unit)`"]
        let other =
            switch failover {
            case .dns: try FailoverService.problem(inZonesOf: FailoverFolder(plan.paths))
            case .floating(let address, _):
                try problem(of: try FloatingAddress(address, plan, networks: Machine.networks()))
            }
        return own + (other.map { [$0] } ?? [])
    }

    private func problem(of floating: FloatingAddress) throws(CLIError) -> String? {
        let address = floating.address.description
        let probe = HealthProbe.command("/livez", at: address, isVersion6: floating.isVersion6, plan)
        // The environment may name a proxy.
        guard try SystemTool(HealthProbe.program).run(Array(probe.dropFirst()), environment: [:]).code == 0 else {
            return "no server answers at port \(plan.httpAddress.port) of \(address)"
        }
        // Machines that do not hear each other all take the address. `arping -D` ends with 1 if another machine answers for it.
        guard !floating.isVersion6, Machine.addresses().contains(floating.address),
            try SystemTool(Self.arping).run(["-Dq", "-c", "1", "-w", "1", "-I", floating.network.interface, address])
                .code == 1
        else { return nil }
        return "both this machine and another one have \(address): let VRRP pass between the machines"
    }
}
