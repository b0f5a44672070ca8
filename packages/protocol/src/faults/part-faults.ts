// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { inKernelLog } from "./common-advice.ts";
import { advise } from "./remedy-step.ts";

/** Faults of what is in the slots and sockets of a node, and of what its kernel has room for. */
export const partFaults = faultsOfPart({
  card_unusable: {
    title: "PCI device unusable",
    severity: "warning",
    meaning:
      "A PCI device is unusable because it still has no driver or device node 5 minutes after boot. The severity is critical if an NVSwitch or AMD GPU has disappeared from the bus. Devices assigned to virtual machines, DPDK or SPDK are excluded. Ethernet adapters are expected to have an RDMA device if a GPU node has 4 identical ones.",
    howToTell:
      "`lspci -k -s ADDRESS` on the node shows no `Kernel driver in use` line, or does not list the device. `ibv_devices` lists the RDMA devices available to applications.",
    remedy: [
      advise.task("Load the device driver, and search the kernel log for the PCI address."),
      advise.accept("the device is unused"),
    ],
    jobEffect: "none",
    lookAgainSeconds: 15,
    // A driver that is being updated is away for minutes.
    alertAfterSeconds: 180,
  },
  pcie_link_slow: {
    title: "PCIe link degraded",
    severity: "warning",
    meaning:
      "An RDMA adapter's PCIe link is narrower or slower than both ends support. Other NICs, drives, AMD GPUs and PCIe switches are compared with their baseline and with identical devices. Links are checked every 10 minutes.",
    howToTell:
      "`lspci -vv -s ADDRESS` on the node shows a lower speed or width in `LnkSta` than in `LnkCap`.",
    remedy: [
      advise.drain("when convenient"),
      advise.service("Power-cycle the node."),
      advise.note("If the link is still degraded, reseat the card and its riser."),
      advise.accept("this is intentional"),
    ],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    lookAgainSeconds: 30,
  },
  pcie_acs_enabled: {
    title: "PCIe ACS enabled",
    severity: "warning",
    meaning:
      "PCIe Access Control Services (ACS) on a switch between a GPU and an RDMA card redirect their traffic through the CPU. GPUDirect RDMA is then slow, or NCCL hangs. Virtual machines, passthrough hosts, cards that bypass the redirect with ATS, and platforms that require ACS (NVIDIA superchips, Data Direct, `pci=config_acs`) are not reported. Reading the setting needs CAP_SYS_ADMIN, which the sandboxed systemd agent lacks: run `sudo ringrift scan` on those hosts.",
    howToTell: "`sudo lspci -vvv -s ADDRESS` on the node shows `ReqRedir+` or `CmpltRedir+` under `ACSCtl`.",
    remedy: [
      advise.note("NCCL may be slow or hang."),
      advise.task(
        "Disable ACS in the BIOS, or on each listed port after every boot (setpci -s ADDRESS ECAP_ACS+0x6.w=0000).",
      ),
      advise.accept("this host needs ACS for device isolation"),
    ],
    jobEffect: "none",
    lookAgainSeconds: 30,
  },
  cpus_missing: {
    title: "CPUs missing",
    severity: "warning",
    meaning: "The node has fewer CPUs online than its hardware baseline. This fault persists across reboots.",
    howToTell: "`lscpu` on the node shows sockets, threads per core and offline CPUs.",
    remedy: [
      advise.task(
        "Check for a failed CPU (lscpu, ipmitool sel list), and check the maxcpus and nr_cpus boot options.",
      ),
      advise.accept(),
    ],
    jobEffect: "none",
    slows: ["data_loader", "cpu_contention", "node_fault"],
    lookAgainSeconds: 15,
  },
  power_supply_failed: {
    title: "Power supply failed",
    severity: "warning",
    meaning:
      "The BMC reports a power supply that has failed, lost its input or been removed, or a loss of power redundancy. Another failure can throttle the GPUs or power off the node.",
    howToTell:
      "`sudo ipmitool sdr elist` on the node shows the state in the last column. A failed supply can have the status `ok`.",
    remedy: [
      advise.task("Check the supply's power cable and PDU outlet."),
      advise.note("If it has input power, have the supply replaced."),
    ],
    jobEffect: "none",
    shared: {
      symptom: "Power supplies have faults",
      remedy: [advise.task("Check the PDUs and the power feed that these nodes share.")],
    },
    lookAgainSeconds: 15,
  },
  fan_failed: {
    title: "Fan failed",
    severity: "warning",
    meaning:
      "The BMC reports a fan that has failed, stopped or been removed, or a loss of fan redundancy. The GPUs and CPUs may overheat under load.",
    howToTell: "`sudo ipmitool sdr type Fan` on the node shows the speed and status of each fan.",
    remedy: [advise.task("Have the fan reseated or replaced, and monitor GPU temperatures until then.")],
    jobEffect: "none",
    lookAgainSeconds: 15,
  },
  kernel_limit: {
    title: "Kernel resource near limit",
    severity: "warning",
    meaning:
      "A kernel resource is more than 90% used, or the kernel has logged that it is exhausted: threads, neighbor table entries, socket memory, keys, or a service's tasks. At the limit, processes and connections fail intermittently.",
    howToTell:
      "The fault identifies the setting. Run `sysctl SETTING` or `systemctl status UNIT` on the node to see the limit.",
    remedy: [
      advise.task(
        "Increase the setting shown in the fault (sysctl -w) and persist it in /etc/sysctl.d, or find the process that is consuming the resource.",
      ),
    ],
    jobEffect: "none",
    directReport: inKernelLog,
    lookAgainSeconds: 60,
    alertAfterSeconds: 300,
  },
});
