// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of what is in the slots and sockets of a node, and of what its kernel has room for. */
export const partFaults = faultsOfPart({
  card_unusable: {
    severity: "warning",
    meaning:
      "Programs cannot use a card: 5 minutes after boot it is on the PCI bus without its driver or its device. It is critical when an NVSwitch or an AMD GPU has left the bus. Cards for virtual machines, DPDK or SPDK do not count. Ethernet cards need an RDMA device where a node with GPUs has four equal ones.",
    howToTell:
      "`lspci -k -s ADDRESS` on the node shows the card without `Kernel driver in use`, or not at all. `ibv_devices` lists the RDMA devices that programs find.",
    action:
      "Load the driver of the card, and read what the kernel log says of its address. If the card is not in use, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    lookAgainSeconds: 15,
    // A driver that is being updated is away for minutes.
    alertAfterSeconds: 180,
  },
  pcie_link_slow: {
    severity: "warning",
    meaning:
      "The PCIe link of an RDMA card has fewer lanes or a lower speed than both its ends can do. For another network card, a drive, an AMD GPU or a PCIe switch, it does less than before or than equal ones. Links are read every 10 minutes.",
    howToTell: "`lspci -vv -s ADDRESS` on the node shows less under `LnkSta` than under `LnkCap`.",
    action:
      "Drain the node when it suits you, then switch it off and on. If the link stays slow, reseat the card and its riser. If it is meant to be so, run `ringrift accept NODE`.",
    drainAdvice: "drain",
    lookAgainSeconds: 30,
  },
  pcie_acs_enabled: {
    severity: "warning",
    meaning:
      "PCIe Access Control Services (ACS) on a switch between a GPU and an RDMA card redirect their traffic through the CPU. GPUDirect RDMA is then slow, or NCCL hangs. Virtual machines, passthrough hosts, cards that bypass the redirect with ATS, and platforms that require ACS (NVIDIA superchips, Data Direct, `pci=config_acs`) are not reported. Reading the setting needs CAP_SYS_ADMIN, which the sandboxed systemd agent lacks: run `sudo ringrift scan` on those hosts.",
    howToTell: "`sudo lspci -vvv -s ADDRESS` on the node shows `ReqRedir+` or `CmpltRedir+` under `ACSCtl`.",
    action:
      "NCCL may be slow or hang. Disable ACS in the BIOS, or on each listed port after every boot (setpci -s ADDRESS ECAP_ACS+0x6.w=0000). If this host needs ACS for device isolation, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    lookAgainSeconds: 30,
  },
  cpus_missing: {
    severity: "warning",
    meaning: "The node has fewer CPUs online than it had. A restart of the node does not end this fault.",
    howToTell: "`lscpu` on the node shows its sockets, the threads of a core, and the CPUs that are offline.",
    action:
      "Look for a processor that failed (lscpu, ipmitool sel list), and at the boot options maxcpus and nr_cpus. If the change is wanted, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    lookAgainSeconds: 15,
  },
  kernel_limit: {
    severity: "warning",
    meaning:
      "A table or a reserve of the kernel is over 90 % full, or the kernel says that it is full: threads, network neighbours, memory of sockets, keys, or tasks of a service. At the limit, programs and connections fail by chance.",
    howToTell:
      "The fault names the setting. `sysctl SETTING`, or `systemctl status UNIT`, on the node shows the limit.",
    action:
      "Raise the setting that the fault names (sysctl -w), and keep it in /etc/sysctl.d. Or find what uses so much.",
    lookAgainSeconds: 60,
    alertAfterSeconds: 300,
  },
});
