// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of network ports and connections. */
export const networkFaults = faultsOfPart({
  port_down: {
    severity: "critical",
    meaning:
      "A port that is expected to be up is down or missing. A port is expected to be up if it was up previously, or if most ports on 4 or more identical adapters are up. The severity is warning for Ethernet ports (including bond members), and for RoCE ports or enabled multi-plane uplinks that have never had a link. Virtual devices and NVSwitch management ports are excluded.",
    howToTell:
      "Run `ibstat` on the node (`ip -br link` for Ethernet). The port is shown as down or is not listed.",
    action:
      "Check the cable, transceiver and switch port (ibstat, mlxlink -d DEVICE). If the port is no longer used, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    lookAgainSeconds: 5,
    alertAfterSeconds: 30,
  },
  port_not_ready: {
    severity: "warning",
    meaning: "An InfiniBand port is waiting for a subnet manager.",
    howToTell: "`ibstat` on the node shows `State: Initializing`.",
    action: "Check that a subnet manager is running (sminfo).",
    lookAgainSeconds: 15,
  },
  port_slow: {
    severity: "warning",
    meaning:
      "A port is running below its previous rate or the rate of most comparable ports, or has fallen back to 1 lane or SDR.",
    howToTell: "Run `ibstat` on the node (`ethtool PORT` for Ethernet) to see the link rate.",
    action: "Reseat the cable and check the port with mlxlink.",
    lookAgainSeconds: 15,
  },
  port_errors: {
    severity: "warning",
    meaning:
      "Since the previous check, more than 0.1% of a port's packets (at least 10) had errors, or more than 5% (at least 100) were dropped. Receive drops are evaluated from 10,000 packets. For InfiniBand, the threshold is 1 link-down, link recovery or link integrity event, or 100 other errors. Errors that recur 3 times within 6 hours keep the fault open until there are none for 3 hours. Sustained growth in mlx5 or EFA RDMA transport error counters also raises this fault; in that case the cause may be a peer or a switch.",
    howToTell:
      "On the node, run `ip -s link show PORT` (`perfquery` for InfiniBand, `rdma statistic show` for transport errors) twice and check whether the error counters increase.",
    action: "Check the cable, transceiver and switch port (ethtool -S, mlxlink).",
    lookAgainSeconds: 30,
    looksToEnd: 2,
  },
  port_flapping: {
    severity: "warning",
    meaning:
      "A network link went down 3 times, within 1 hour for InfiniBand or at most 10 minutes apart for other links, or on separate occasions within 6 hours. The severity is critical while a flapping InfiniBand port is down.",
    howToTell: "`dmesg -T | grep -i link` on the node shows repeated link state changes.",
    action: "Check the cable, transceiver and switch port (ethtool, mlxlink).",
    looks: 1,
  },
  port_hung: {
    severity: "warning",
    meaning:
      "A network port hit a transmit timeout and was reset by its driver. Jobs that use it may hang or fail.",
    howToTell:
      "`dmesg -T | grep -iE 'netdev watchdog|tx.timeout|unit hang'` on the node identifies the port.",
    action:
      "Check for pause frames from the switch (ethtool -S PORT | grep pause). If the fault recurs, update the NIC driver and firmware.",
    looks: 1,
  },
  volume_disconnected: {
    severity: "warning",
    meaning:
      "A network block volume (iSCSI, NVMe over Fabrics, Ceph or a cloud disk) is returning I/O errors or was detached while in use. The fault is informational if the volume belongs to a pod.",
    howToTell:
      "`lsblk -o NAME,TRAN,SIZE,MOUNTPOINT` on the node shows how the volume is attached and where it is mounted.",
    action:
      "Check the storage backend and the network path to it. Then reattach the volume, or restart the pod that uses it.",
    looks: 1,
  },
  connections_low: {
    title: "Conntrack table near limit",
    severity: "warning",
    meaning:
      "The connection tracking (conntrack) table is more than 80% full. The severity is critical above 95%, because new connections will soon fail.",
    howToTell:
      "`sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max` on the node shows the entry count and the limit.",
    action: "Find the source of the connections (ss -s), or increase net.netfilter.nf_conntrack_max.",
    lookAgainSeconds: 15,
    looksToEnd: 2,
    alertAfterSeconds: 60,
  },
});
