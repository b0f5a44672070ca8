// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of a node as a machine: its checks, processes, services, clock, kernel and processor. */
export const hostFaults = faultsOfPart({
  check_gave_no_result: {
    title: "Check unavailable",
    severity: "warning",
    meaning:
      "A health check failed, timed out or could not read a value. The state of the monitored component is unknown.",
    howToTell: "`ringrift node NODE` shows the check and its error.",
    action: "Run `ringrift scan` on the node to see the error.",
    lookAgainSeconds: 15,
    alertAfterSeconds: 300,
  },
  overloaded: {
    title: "High load average",
    severity: "warning",
    meaning: "The 15-minute load average exceeds 10 per CPU core.",
    howToTell:
      "Run `uptime` on the node. The last number is the 15-minute load average. `nproc` prints the core count.",
    action:
      "Find the runnable and blocked processes (ps -eo state,pid,cmd | grep '^[RD]') and move jobs to other nodes.",
    lookAgainSeconds: 60,
  },
  open_files_low: {
    title: "Open files near limit",
    severity: "warning",
    meaning: "Open file handles exceed 80% of the system-wide limit. The severity is critical above 95%.",
    howToTell:
      "Run `cat /proc/sys/fs/file-nr` on the node. The first number is the open file count, and the last is the limit.",
    action: "Use lsof to find the processes with the most open files, or increase fs.file-max.",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  process_missing: {
    severity: "critical",
    meaning: "A pattern in RINGRIFT_PROCESS_PATTERNS matches no running process.",
    howToTell: "`pgrep -af PATTERN` on the node prints nothing.",
    action: "Start the process, or correct the pattern.",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  process_stuck: {
    severity: "warning",
    meaning: "Processes are stuck in uninterruptible sleep (D state) and cannot be killed.",
    howToTell:
      "Run `ps -eo state,pid,cmd | grep ^D` on the node twice and check whether the same processes appear.",
    action:
      "Check where the processes are blocked (cat /proc/PID/stack): usually a disk, a network mount or the GPU driver.",
    lookAgainSeconds: 15,
    // By then the check of what they wait for has found it.
    alertAfterSeconds: 180,
  },
  many_zombies: {
    title: "Zombie processes",
    severity: "warning",
    meaning: "50 or more zombie processes have not been reaped by their parent.",
    howToTell:
      "`ps -eo state,ppid,pid,cmd | grep ^Z` on the node lists them, with the parent PID in the second column.",
    action: "Notify the owner of the parent process, which is not reaping its children.",
    lookAgainSeconds: 30,
  },
  service_down: {
    severity: "warning",
    meaning:
      "A required service is not running: an enabled unit monitored by the `services` check, a previously running slurmd, the Talos kubelet, or Fabric Manager on a node with NVSwitches.",
    howToTell: "`systemctl is-active UNIT` on the node does not print `active`.",
    action: "Run: systemctl status UNIT",
    lookAgainSeconds: 15,
    alertAfterSeconds: 120,
  },
  container_runtime_down: {
    severity: "critical",
    meaning:
      "The container runtime did not respond within 2 s or its service has failed, so containers cannot start. The severity is warning if the socket may be stale. A stopped, socket-activated service is not a fault.",
    howToTell: "`timeout 10 docker ps` or `timeout 10 crictl ps` on the node fails or prints nothing.",
    action:
      "Run: systemctl status docker containerd crio. A hung runtime is often blocked on a disk or the GPU driver.",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  clock_wrong: {
    title: "Clock skew",
    severity: "warning",
    meaning:
      "The node's clock differs from most servers or from its time source by more than 0.5 s (RINGRIFT_CLOCK_OFFSET). A single clock step of that size is informational.",
    howToTell:
      "On the node, `chronyc tracking` shows the clock offset and `ringrift doctor` compares the clock with the servers.",
    action: "Check time synchronization (chronyc tracking, timedatectl).",
    lookAgainSeconds: 30,
  },
  clock_not_synchronized: {
    severity: "warning",
    meaning:
      "The node's clock is not synchronized to a time source. With systemd-timesyncd, the fault is raised after 9 hours without synchronization.",
    howToTell: "`timedatectl` on the node shows `System clock synchronized: no`.",
    action: "Install chrony, or check its NTP servers and UDP port 123.",
    lookAgainSeconds: 60,
    alertAfterSeconds: 600,
  },
  kernel_fault: {
    severity: "critical",
    meaning:
      "The kernel reported an internal error or a CPU lockup. The severity is warning if the only evidence is the kernel taint mask (bit 4, 5, 7 or 14).",
    howToTell: "`dmesg -T --level=emerg,alert,crit,err,warn` on the node shows the error.",
    action: "Save the output of dmesg. Drain the node, then reboot it.",
    drainAdvice: "drain",
    rebootMayFix: true,
    looks: 1,
  },
  kernel_crashed: {
    severity: "warning",
    meaning:
      "The node rebooted after a kernel crash in the last 7 days, and the crash records have not been cleared.",
    howToTell:
      "`ls -R /var/lib/systemd/pstore /sys/fs/pstore /var/crash` on the node lists the crash records.",
    action:
      "Check the end of the saved kernel log for the cause. Then move the crash records elsewhere to clear this fault.",
    looks: 1,
  },
  iommu_fault: {
    title: "IOMMU fault",
    severity: "warning",
    meaning:
      "The IOMMU blocked DMA from a PCIe device. Transfers between GPUs or to network adapters may hang or corrupt data.",
    howToTell: "`dmesg -T | grep -E 'AMD-Vi|DMAR|smmu'` on the node identifies the device.",
    action:
      "Boot with iommu=pt, and disable ACS on the PCIe switches (lspci -vvv | grep ACSCtl). If virtual machines need both, update the device driver and firmware.",
    looks: 1,
  },
  interrupts_lost: {
    severity: "warning",
    meaning: "A device's interrupts are not reaching its driver, which slows or stalls the device.",
    howToTell:
      "`dmesg -T | grep -E 'nobody cared|completion polled'` on the node identifies the interrupt or the drive.",
    action:
      "Identify the device in /proc/interrupts. Reboot the node after the job finishes, and update the device and motherboard firmware.",
    looks: 1,
  },
  clock_source_slow: {
    severity: "warning",
    meaning:
      "The kernel marked the TSC as unstable and fell back to a much slower clock source, which slows down jobs.",
    howToTell:
      "`cat /sys/devices/system/clocksource/clocksource0/current_clocksource` on the node prints `hpet` or `acpi_pm`.",
    action:
      "Reboot the node after the job finishes. If the fault recurs, update the motherboard firmware or boot with tsc=nowatchdog.",
    looks: 1,
  },
  hardware_error: {
    severity: "critical",
    meaning:
      "Memory, a CPU or a PCIe device reported hardware errors. The severity is warning if all errors were corrected, or if the failed device is a controller, a drive or a non-RDMA adapter. The threshold for correctable errors is 100 for PCIe and 20 for memory; the count resets after 1 hour without errors.",
    howToTell: "`dmesg -T | grep -iE 'hardware error|edac|aer'` on the node identifies the component.",
    action: "Drain the node and have the hardware inspected (rasdaemon, ipmitool sel list).",
    drainAdvice: "drain",
    looks: 1,
    needsInspection: true,
  },
  cpu_overheating: {
    title: "CPU overheating",
    severity: "warning",
    meaning: "The CPU is thermally throttled.",
    howToTell:
      "`dmesg -T | grep -i throttled` on the node shows throttling events. `sensors` shows the current temperature.",
    action: "Check fans, airflow and inlet temperature.",
    looks: 1,
  },
  metric_file_stale: {
    severity: "warning",
    meaning: "A metric file is stale, malformed or too large, so its metrics are not exported.",
    howToTell: "`ringrift node NODE` identifies the file. `ls -l` on the node shows its modification time.",
    action:
      "Check the process that writes the file. It should write a temporary file and rename it into place.",
    lookAgainSeconds: 60,
    alertAfterSeconds: 300,
  },
});
