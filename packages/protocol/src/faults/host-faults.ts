// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { checkCooling, inKernelLog } from "./common-advice.ts";
import { advise } from "./remedy-step.ts";

/** Faults of a node as a machine: its checks, processes, services, clock, kernel and processor. */
export const hostFaults = faultsOfPart({
  check_gave_no_result: {
    title: "Check unavailable",
    severity: "warning",
    meaning:
      "A health check failed, timed out or could not read a value. The state of the monitored component is unknown.",
    howToTell: "`ringrift node NODE` shows the check and its error.",
    remedy: [advise.task("Run `ringrift scan` on the node to see the error.", "ringrift scan")],
    jobEffect: "none",
    lookAgainSeconds: 15,
    alertAfterSeconds: 300,
  },
  overloaded: {
    title: "High load average",
    severity: "warning",
    meaning: "The 15-minute load average exceeds 10 per CPU core.",
    howToTell:
      "Run `uptime` on the node. The last number is the 15-minute load average. `nproc` prints the core count.",
    remedy: [
      advise.task(
        "Find the runnable and blocked processes (ps -eo state,pid,cmd | grep '^[RD]') and move jobs to other nodes.",
      ),
    ],
    jobEffect: "none",
    slows: ["cpu_contention"],
    expectedDuring: "load_test",
    lookAgainSeconds: 60,
  },
  open_files_low: {
    title: "Open files near limit",
    severity: "warning",
    meaning: "Open file handles exceed 80% of the system-wide limit. The severity is critical above 95%.",
    howToTell:
      "Run `cat /proc/sys/fs/file-nr` on the node. The first number is the open file count, and the last is the limit.",
    remedy: [
      advise.task("Use lsof to find the processes with the most open files, or increase fs.file-max."),
    ],
    jobEffect: "none",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  process_missing: {
    title: "Process missing",
    severity: "critical",
    meaning: "A pattern in RINGRIFT_PROCESS_PATTERNS matches no running process.",
    howToTell: "`pgrep -af PATTERN` on the node prints nothing.",
    remedy: [advise.task("Start the process, or correct the pattern.")],
    jobEffect: "none",
    expectedDuring: "boot",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  process_stuck: {
    title: "Processes in uninterruptible sleep",
    severity: "warning",
    meaning: "Processes are stuck in uninterruptible sleep (D state) and cannot be killed.",
    howToTell:
      "Run `ps -eo state,pid,cmd | grep ^D` on the node twice and check whether the same processes appear.",
    remedy: [
      advise.task(
        "Check where the processes are blocked (cat /proc/PID/stack): usually a disk, a network mount or the GPU driver.",
      ),
    ],
    jobEffect: "none",
    directReport: inKernelLog,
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
    remedy: [advise.task("Notify the owner of the parent process, which is not reaping its children.")],
    jobEffect: "none",
    lookAgainSeconds: 30,
  },
  service_down: {
    title: "Service down",
    severity: "warning",
    meaning:
      "A required service is not running: an enabled unit monitored by the `services` check, a previously running slurmd, the Talos kubelet, or Fabric Manager on a node with NVSwitches.",
    howToTell: "`systemctl is-active UNIT` on the node does not print `active`.",
    remedy: [advise.task("Run: systemctl status UNIT")],
    jobEffect: "none",
    expectedDuring: "boot",
    lookAgainSeconds: 15,
    alertAfterSeconds: 120,
  },
  container_runtime_down: {
    title: "Container runtime down",
    severity: "critical",
    meaning:
      "The container runtime did not respond within 2 s or its service has failed, so containers cannot start. The severity is warning if the socket may be stale. A stopped, socket-activated service is not a fault.",
    howToTell: "`timeout 10 docker ps` or `timeout 10 crictl ps` on the node fails or prints nothing.",
    remedy: [
      advise.task(
        "Run: systemctl status docker containerd crio. A hung runtime is often blocked on a disk or the GPU driver.",
      ),
    ],
    jobEffect: "none",
    expectedDuring: "boot",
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
    remedy: [advise.task("Check time synchronization (chronyc tracking, timedatectl).")],
    jobEffect: "none",
    expectedDuring: "boot",
    lookAgainSeconds: 30,
  },
  clock_not_synchronized: {
    title: "Clock not synchronized",
    severity: "warning",
    meaning:
      "The node's clock is not synchronized to a time source. With systemd-timesyncd, the fault is raised after 9 hours without synchronization.",
    howToTell: "`timedatectl` on the node shows `System clock synchronized: no`.",
    remedy: [advise.task("Install chrony, or check its NTP servers and UDP port 123.")],
    jobEffect: "none",
    expectedDuring: "boot",
    lookAgainSeconds: 60,
    alertAfterSeconds: 600,
  },
  kernel_fault: {
    title: "Kernel error",
    severity: "critical",
    meaning:
      "The kernel reported an internal error or a CPU lockup. The severity is warning if the only evidence is the kernel taint mask (bit 4, 5, 7 or 14).",
    howToTell: "`dmesg -T --level=emerg,alert,crit,err,warn` on the node shows the error.",
    remedy: [advise.task("Save the output of dmesg."), advise.drain(), advise.reboot()],
    jobEffect: "hardware",
    looks: 1,
  },
  kernel_crashed: {
    title: "Kernel crashed",
    severity: "warning",
    meaning:
      "The node rebooted after a kernel crash in the last 7 days, and the crash records have not been cleared.",
    howToTell:
      "`ls -R /var/lib/systemd/pstore /sys/fs/pstore /var/crash` on the node lists the crash records.",
    remedy: [
      advise.task(
        "Check the end of the saved kernel log for the cause. Then move the crash records elsewhere to clear this fault.",
      ),
    ],
    jobEffect: "related",
    looks: 1,
  },
  iommu_fault: {
    title: "IOMMU fault",
    severity: "warning",
    meaning:
      "The IOMMU blocked DMA from a PCIe device. Transfers between GPUs or to network adapters may hang or corrupt data.",
    howToTell: "`dmesg -T | grep -E 'AMD-Vi|DMAR|smmu'` on the node identifies the device.",
    remedy: [
      advise.task("Boot with iommu=pt, and disable ACS on the PCIe switches (lspci -vvv | grep ACSCtl)."),
      advise.note("If virtual machines need both, update the device driver and firmware."),
    ],
    jobEffect: "none",
    looks: 1,
  },
  interrupts_lost: {
    title: "Interrupts lost",
    severity: "warning",
    meaning: "A device's interrupts are not reaching its driver, which slows or stalls the device.",
    howToTell:
      "`dmesg -T | grep -E 'nobody cared|completion polled'` on the node identifies the interrupt or the drive.",
    remedy: [
      advise.task(
        "Identify the device in /proc/interrupts. Reboot the node after the job finishes, and update the device and motherboard firmware.",
      ),
    ],
    jobEffect: "none",
    looks: 1,
  },
  clock_source_slow: {
    title: "Slow clock source",
    severity: "warning",
    meaning:
      "The kernel marked the TSC as unstable and fell back to a much slower clock source, which slows down jobs.",
    howToTell:
      "`cat /sys/devices/system/clocksource/clocksource0/current_clocksource` on the node prints `hpet` or `acpi_pm`.",
    remedy: [
      advise.task("Reboot the node after the job finishes."),
      advise.note("If the fault recurs, update the motherboard firmware or boot with tsc=nowatchdog."),
    ],
    jobEffect: "none",
    slows: ["data_loader", "node_fault"],
    looks: 1,
  },
  hardware_error: {
    title: "Hardware error",
    severity: "critical",
    meaning:
      "Memory, a CPU or a PCIe device reported hardware errors. The severity is warning if all errors were corrected, or if the failed device is a controller, a drive or a non-RDMA adapter. The threshold for correctable errors is 100 for PCIe and 20 for memory; the count resets after 1 hour without errors.",
    howToTell: "`dmesg -T | grep -iE 'hardware error|edac|aer'` on the node identifies the component.",
    remedy: [advise.drain(), advise.service("Have the hardware inspected (rasdaemon, ipmitool sel list).")],
    jobEffect: "hardware",
    looks: 1,
    needsInspection: true,
  },
  cpu_overheating: {
    title: "CPU overheating",
    severity: "warning",
    meaning: "The CPU is thermally throttled.",
    howToTell:
      "`dmesg -T | grep -i throttled` on the node shows throttling events. `sensors` shows the current temperature.",
    remedy: [advise.task("Check fans, airflow and inlet temperature.")],
    jobEffect: "none",
    slows: ["data_loader", "cpu_contention", "node_fault"],
    expectedDuring: "load_test",
    shared: { symptom: "CPUs are overheating", remedy: checkCooling },
    looks: 1,
  },
  metric_file_stale: {
    title: "Stale metric file",
    severity: "warning",
    meaning: "A metric file is stale, malformed or too large, so its metrics are not exported.",
    howToTell: "`ringrift node NODE` identifies the file. `ls -l` on the node shows its modification time.",
    remedy: [
      advise.task(
        "Check the process that writes the file. It should write a temporary file and rename it into place.",
      ),
    ],
    jobEffect: "none",
    lookAgainSeconds: 60,
    alertAfterSeconds: 300,
  },
  node_failing_jobs: {
    title: "Node failing jobs",
    severity: "warning",
    meaning:
      "Consecutive Slurm jobs of several users or scripts failed on the node, and not on other nodes. The cause is often one that no check covers, such as a missing mount, library or permission. The fault lasts until a later job succeeds on the node, or the node is undrained.",
    howToTell:
      "`squeue --states=FAILED --nodelist=NODE` lists the recent failures. `scontrol show job ID` shows the exit code and the output file of a job.",
    remedy: [
      advise.drain(),
      advise.task("Find the common error in the output of the failed jobs, and fix its cause."),
      advise.undrain(),
    ],
    jobEffect: "none",
    alertAfterSeconds: 30,
  },
});
