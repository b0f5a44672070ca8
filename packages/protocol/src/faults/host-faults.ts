// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of a node as a machine: its checks, processes, services, clock, kernel and processor. */
export const hostFaults = faultsOfPart({
  check_gave_no_result: {
    severity: "warning",
    meaning:
      "A health check failed, did not finish in time, or could not read a value. The state of what it looks at is unknown.",
    howToTell: "`ringrift node NODE` names the check and its error.",
    action: "Run `ringrift scan` on the node to see the error.",
    lookAgainSeconds: 15,
    alertAfterSeconds: 300,
  },
  overloaded: {
    severity: "warning",
    meaning: "Over 10 tasks wait for each CPU core, for 15 minutes now.",
    howToTell:
      "`uptime` on the node: the last number is the load of 15 minutes. `nproc` prints the number of cores.",
    action: "Find what waits (ps -eo state,pid,cmd | grep '^[RD]') and move jobs away.",
    lookAgainSeconds: 60,
  },
  open_files_low: {
    severity: "warning",
    meaning: "Over 80 % of the files that the kernel allows are open. Over 95 % it is critical.",
    howToTell:
      "`cat /proc/sys/fs/file-nr` on the node: the first number is the open files, the last one the limit.",
    action: "Find what holds them with lsof, or raise fs.file-max.",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  process_missing: {
    severity: "critical",
    meaning: "No process matches a pattern of RINGRIFT_PROCESS_PATTERNS.",
    howToTell: "`pgrep -af PATTERN` on the node prints nothing.",
    action: "Start the process, or correct the pattern.",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  process_stuck: {
    severity: "warning",
    meaning: "Processes wait in the kernel and cannot be killed.",
    howToTell: "Run `ps -eo state,pid,cmd | grep ^D` on the node twice: the same processes are still there.",
    action: "Find what they wait for (cat /proc/PID/stack): a disk, a network mount or the GPU driver.",
    lookAgainSeconds: 15,
    // By then the check of what they wait for has found it.
    alertAfterSeconds: 180,
  },
  many_zombies: {
    severity: "warning",
    meaning: "50 or more processes ended, and their parent does not collect them.",
    howToTell:
      "`ps -eo state,ppid,pid,cmd | grep ^Z` on the node lists them, with the parent in the second column.",
    action: "Tell the owner of the parent process: it has a bug.",
    lookAgainSeconds: 30,
  },
  service_down: {
    severity: "warning",
    meaning:
      "A service does not run: an enabled unit that the check `services` watches, a slurmd that ran before, the kubelet of Talos, or the fabric manager of a node with NVSwitches.",
    howToTell: "`systemctl is-active UNIT` on the node does not print `active`.",
    action: "Run: systemctl status UNIT",
    lookAgainSeconds: 15,
    alertAfterSeconds: 120,
  },
  container_runtime_down: {
    severity: "critical",
    meaning:
      "The container runtime does not answer within 2 s, or its service has failed, so that no container starts. A socket that may be left over is a warning. A stopped service that systemd starts on demand is no fault.",
    howToTell: "`timeout 10 docker ps` or `timeout 10 crictl ps` on the node fails or prints nothing.",
    action:
      "Run: systemctl status docker containerd crio. A runtime that hangs often waits for a disk or the GPU driver.",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  clock_wrong: {
    severity: "warning",
    meaning:
      "The clock of the node is over 0.5 s (RINGRIFT_CLOCK_OFFSET) away from most servers or from its time source. A single step of that size is only info.",
    howToTell:
      "`chronyc tracking` on the node shows how far the clock is off. `ringrift doctor` there compares it with the clocks of the servers.",
    action: "Look at the time service (chronyc tracking, timedatectl).",
    lookAgainSeconds: 30,
  },
  clock_not_synchronized: {
    severity: "warning",
    meaning:
      "No time source keeps the clock of the node right. systemd-timesyncd has 9 hours to reach one again.",
    howToTell: "`timedatectl` on the node shows `System clock synchronized: no`.",
    action: "Install chrony, or check its servers and UDP port 123.",
    lookAgainSeconds: 60,
    alertAfterSeconds: 600,
  },
  kernel_fault: {
    severity: "critical",
    meaning:
      "The kernel had an internal error or a CPU that made no progress. It is a warning when it only shows in the kernel's taint mask (bit 4, 5, 7 or 14).",
    howToTell: "`dmesg -T --level=emerg,alert,crit,err,warn` on the node shows the error.",
    action: "Save the output of dmesg. Drain the node, then reboot it.",
    drainAdvice: "drain",
    looks: 1,
  },
  kernel_crashed: {
    severity: "warning",
    meaning:
      "The kernel crashed in the last 7 days, and the node started again. Nobody has looked at the reason since.",
    howToTell:
      "`ls -R /var/lib/systemd/pstore /sys/fs/pstore /var/crash` on the node lists what the kernel left behind.",
    action:
      "Read the end of the saved kernel log for the reason. Then move the files away: that ends this fault.",
    looks: 1,
  },
  iommu_fault: {
    severity: "warning",
    meaning:
      "The IOMMU blocked what a PCIe device read or wrote. Transfers between GPUs, or to network cards, then hang or deliver wrong data.",
    howToTell: "`dmesg -T | grep -E 'AMD-Vi|DMAR|smmu'` on the node names the device.",
    action:
      "Boot with iommu=pt, and switch off ACS on the PCIe switches (lspci -vvv | grep ACSCtl). If virtual machines need both, update the driver and firmware of the device.",
    looks: 1,
  },
  interrupts_lost: {
    severity: "warning",
    meaning: "Interrupts of a device do not reach its driver. The device is slow or stands still.",
    howToTell:
      "`dmesg -T | grep -E 'nobody cared|completion polled'` on the node names the interrupt or the drive.",
    action:
      "Find the device in /proc/interrupts. Reboot the node when the job has ended, and update the firmware of the device and of the board.",
    looks: 1,
  },
  clock_source_slow: {
    severity: "warning",
    meaning:
      "The kernel no longer trusts the clock of the processor (TSC). Each read of the time takes many times longer, which slows jobs.",
    howToTell:
      "`cat /sys/devices/system/clocksource/clocksource0/current_clocksource` on the node prints `hpet` or `acpi_pm`.",
    action:
      "Reboot the node when the job has ended. If it happens again, update the firmware of the board, or boot with tsc=nowatchdog.",
    looks: 1,
  },
  hardware_error: {
    severity: "critical",
    meaning:
      "The memory, a processor or a PCIe device reported errors. It is a warning while all were corrected, and when a controller, a drive or a card without RDMA has failed. Corrected errors count from 100 for PCIe and from 20 for memory, until an hour passes without one.",
    howToTell: "`dmesg -T | grep -iE 'hardware error|edac|aer'` on the node shows which part reports errors.",
    action: "Drain the node and have the hardware inspected (rasdaemon, ipmitool sel list).",
    drainAdvice: "drain",
    looks: 1,
  },
  cpu_overheating: {
    severity: "warning",
    meaning: "The processor slows down because it is too hot.",
    howToTell:
      "`dmesg -T | grep -i throttled` on the node shows when it was too hot, `sensors` how hot it is now.",
    action: "Check fans, airflow and inlet temperature.",
    looks: 1,
  },
  metric_file_stale: {
    severity: "warning",
    meaning: "A metric file is old, damaged or too large, so its values are not shown.",
    howToTell: "`ringrift node NODE` names the file. `ls -l` on the node shows when it was last written.",
    action: "Check the program that writes it. It should write a new file and rename it over the old one.",
    lookAgainSeconds: 60,
    alertAfterSeconds: 300,
  },
});
