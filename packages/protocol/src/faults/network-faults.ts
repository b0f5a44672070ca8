// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { checkSwitch, inKernelLog } from "./common-advice.ts";
import { advise } from "./remedy-step.ts";

/** Faults of network ports and connections. */
export const networkFaults = faultsOfPart({
  port_down: {
    title: "Network port down",
    severity: "critical",
    meaning:
      "A port that is expected to be up is down or missing. A port is expected to be up if it was up previously, or if most ports on 4 or more identical adapters are up. The severity is warning for Ethernet ports (including bond members), and for RoCE ports or enabled multi-plane uplinks that have never had a link. An active RoCE port that had a routable IP address and has none left is also a warning, even after a reboot, unless a pod has its interface or an address on it. Virtual devices and NVSwitch management ports are excluded.",
    howToTell:
      "Run `ibstat` on the node (`ip -br link` for Ethernet). The port is shown as down or is not listed. For a lost address, `rdma link` names the interface, and `ip -br address` shows at most a link-local address on it.",
    remedy: [
      advise.task("Check the cable, transceiver and switch port (ibstat, mlxlink -d DEVICE)."),
      advise.accept("the port is no longer used"),
    ],
    jobEffect: "network",
    blocks: "collective",
    slows: ["data_loader", "node_fault"],
    expectedDuring: "boot",
    shared: { symptom: "Network ports are down", ofPort: "is down", remedy: checkSwitch },
    directReport: inKernelLog,
    lookAgainSeconds: 5,
    alertAfterSeconds: 30,
  },
  port_not_ready: {
    title: "InfiniBand port not ready",
    severity: "warning",
    meaning: "An InfiniBand port is waiting for a subnet manager.",
    howToTell: "`ibstat` on the node shows `State: Initializing`.",
    remedy: [advise.task("Check that a subnet manager is running (sminfo).")],
    jobEffect: "none",
    expectedDuring: "boot",
    shared: {
      symptom: "Network ports are not ready",
      ofPort: "is not ready",
      remedy: [
        advise.task(
          "Check the subnet manager (sminfo), and the uplinks of the switch that these ports connect to.",
        ),
      ],
    },
    lookAgainSeconds: 15,
  },
  port_slow: {
    title: "Network link speed degraded",
    severity: "warning",
    meaning:
      "A port is running below its previous rate or the rate of most comparable ports, or has fallen back to 1 lane or SDR.",
    howToTell: "Run `ibstat` on the node (`ethtool PORT` for Ethernet) to see the link rate.",
    remedy: [advise.task("Reseat the cable and check the port with mlxlink.")],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    expectedDuring: "boot",
    shared: { symptom: "Network ports are slow", ofPort: "is slow", remedy: checkSwitch },
    lookAgainSeconds: 15,
  },
  port_errors: {
    title: "Network port errors",
    severity: "warning",
    meaning:
      "Since the previous check, more than 0.1% of a port's packets (at least 10) had errors, or more than 5% (at least 100) were dropped. Receive drops are evaluated from 10,000 packets. For InfiniBand, the threshold is 1 link-down, link recovery or link integrity event, or 100 other errors. Errors that recur 3 times within 6 hours keep the fault open until there are none for 3 hours. Sustained growth in mlx5 or EFA RDMA transport error counters also raises this fault; in that case the cause may be a peer or a switch.",
    howToTell:
      "On the node, run `ip -s link show PORT` (`perfquery` for InfiniBand, `rdma statistic show` for transport errors) twice and check whether the error counters increase.",
    remedy: [advise.task("Check the cable, transceiver and switch port (ethtool -S, mlxlink).")],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    shared: { symptom: "Network ports have errors", ofPort: "has errors", remedy: checkSwitch },
    lookAgainSeconds: 30,
    looksToEnd: 2,
  },
  port_flapping: {
    title: "Network link flapping",
    severity: "warning",
    meaning:
      "A network link went down 3 times, within 1 hour for InfiniBand or at most 10 minutes apart for other links, or on separate occasions within 6 hours. The severity is critical while a flapping InfiniBand port is down.",
    howToTell: "`dmesg -T | grep -i link` on the node shows repeated link state changes.",
    remedy: [advise.task("Check the cable, transceiver and switch port (ethtool, mlxlink).")],
    jobEffect: "network",
    slows: ["data_loader", "node_fault"],
    expectedDuring: "boot",
    shared: { symptom: "Network ports are flapping", ofPort: "is flapping", remedy: checkSwitch },
    looks: 1,
  },
  port_hung: {
    title: "Network transmit timeout",
    severity: "warning",
    meaning:
      "A network port hit a transmit timeout and was reset by its driver. Jobs that use it may hang or fail.",
    howToTell:
      "`dmesg -T | grep -iE 'netdev watchdog|tx.timeout|unit hang'` on the node identifies the port.",
    remedy: [
      advise.task("Check for pause frames from the switch (ethtool -S PORT | grep pause)."),
      advise.note("If the fault recurs, update the NIC driver and firmware."),
    ],
    jobEffect: "network",
    blocks: "collective",
    slows: ["data_loader", "node_fault"],
    looks: 1,
  },
  volume_disconnected: {
    title: "Volume disconnected",
    severity: "warning",
    meaning:
      "A network block volume (iSCSI, NVMe over Fabrics, Ceph or a cloud disk) is returning I/O errors or was detached while in use. The fault is informational if the volume belongs to a pod.",
    howToTell:
      "`lsblk -o NAME,TRAN,SIZE,MOUNTPOINT` on the node shows how the volume is attached and where it is mounted.",
    remedy: [
      advise.task(
        "Check the storage backend and the network path to it. Then reattach the volume, or restart the pod that uses it.",
      ),
    ],
    jobEffect: "storage",
    blocks: "storage",
    slows: ["data_loader", "node_fault"],
    looks: 1,
  },
  connections_low: {
    title: "Conntrack table near limit",
    severity: "warning",
    meaning:
      "The connection tracking (conntrack) table is more than 80% full. The severity is critical above 95%, because new connections will soon fail.",
    howToTell:
      "`sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max` on the node shows the entry count and the limit.",
    remedy: [
      advise.task("Find the source of the connections (ss -s), or increase net.netfilter.nf_conntrack_max."),
    ],
    jobEffect: "none",
    lookAgainSeconds: 15,
    looksToEnd: 2,
    alertAfterSeconds: 60,
  },
});
