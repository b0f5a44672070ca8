// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of network ports and connections. */
export const networkFaults = faultsOfPart({
  port_down: {
    severity: "critical",
    meaning:
      "A port is down or missing, and it was up before or most ports of four or more equal cards are up. It is a warning for Ethernet, also in a bond, and for a RoCE port or an enabled uplink of a multi-plane card that never had a link. Virtual devices and ports that lead to NVSwitches do not count.",
    howToTell: "`ibstat`, or `ip -br link` for Ethernet, on the node shows the port as down or not at all.",
    action:
      "Check cable, transceiver and switch port (ibstat, mlxlink -d DEVICE). If the port is not in use any more, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    lookAgainSeconds: 5,
    alertAfterSeconds: 30,
  },
  port_not_ready: {
    severity: "warning",
    meaning: "An InfiniBand port waits for a subnet manager.",
    howToTell: "`ibstat` on the node shows `State: Initializing`.",
    action: "Check that a subnet manager runs (sminfo).",
    lookAgainSeconds: 15,
  },
  port_slow: {
    severity: "warning",
    meaning:
      "A port runs at a lower rate than before, or than most others of its kind, or has fallen back to one lane or to SDR.",
    howToTell: "`ibstat`, or `ethtool PORT` for Ethernet, on the node shows the rate of the port.",
    action: "Reseat the cable and look at the port with mlxlink.",
    lookAgainSeconds: 15,
  },
  port_errors: {
    severity: "warning",
    meaning:
      "Since the last check, over 0.1 % and at least 10 packets of a port had errors, or over 5 % and at least 100 were dropped. Received drops count from 10,000 packets. For InfiniBand, one loss, recovery or integrity error of the link counts, or 100 other errors. Sustained growth of the RDMA transport error counters of mlx5 or EFA also counts; its cause may be a peer or a switch.",
    howToTell:
      "Run `ip -s link show PORT`, `perfquery` for InfiniBand, or `rdma statistic show` for transport errors, on the node twice: the error counters grow.",
    action: "Check cable, transceiver and switch port (ethtool -S, mlxlink).",
    lookAgainSeconds: 30,
    looksToEnd: 2,
  },
  port_flapping: {
    severity: "warning",
    meaning:
      "A network link went down 3 times: within an hour for InfiniBand, otherwise at most 10 minutes apart. It is critical while such an InfiniBand port is down.",
    howToTell: "`dmesg -T | grep -i link` on the node shows the port going down and up.",
    action: "Check cable, transceiver and switch port (ethtool, mlxlink).",
    looks: 1,
  },
  port_hung: {
    severity: "warning",
    meaning:
      "A network port did not send its packets for seconds, and its driver reset it. Jobs that use it hang or fail.",
    howToTell: "`dmesg -T | grep -iE 'netdev watchdog|tx.timeout|unit hang'` on the node names the port.",
    action:
      "Look for pause frames from the switch (ethtool -S PORT | grep pause). If it happens again, update the driver and the firmware of the card.",
    looks: 1,
  },
  volume_disconnected: {
    severity: "warning",
    meaning:
      "Reads or writes of a volume fail that another machine serves (iSCSI, NVMe over a network, Ceph, a cloud disk), or it was detached while in use. It is only a note where the volume belongs to a pod.",
    howToTell:
      "`lsblk -o NAME,TRAN,SIZE,MOUNTPOINT` on the node shows how the volume is attached, and who uses it.",
    action:
      "Check the storage that serves the volume, and the network to it. Then attach it again, or start the pod that uses it again.",
    looks: 1,
  },
  connections_low: {
    severity: "warning",
    meaning:
      "The firewall tracks over 80 % of the connections that it can. Over 95 % it is critical: new connections soon fail.",
    howToTell:
      "`sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max` on the node shows the connections and their limit.",
    action: "Find what opens so many connections (ss -s), or raise net.netfilter.nf_conntrack_max.",
    lookAgainSeconds: 15,
    looksToEnd: 2,
    alertAfterSeconds: 60,
  },
});
