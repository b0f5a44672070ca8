// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { checkCooling, checkNvSwitches, inKernelLog } from "./common-advice.ts";
import { advise } from "./remedy-step.ts";

/** Faults of GPUs, their memory, their links and their driver. */
export const gpuFaults = faultsOfPart({
  gpu_lost: {
    title: "GPU lost",
    severity: "critical",
    meaning: "The GPU is not responding. It fell off the bus, or nvidia-smi no longer lists it.",
    howToTell:
      "`nvidia-smi -L` on the node does not list the GPU or shows an error for it. `dmesg -T | grep Xid` often shows Xid 79.",
    remedy: [
      advise.drain(),
      advise.reboot(),
      advise.note("If the GPU is still missing, have it inspected."),
      advise.accept("it was removed intentionally"),
    ],
    jobEffect: "hardware",
    plural: "are lost",
    directReport: "If the kernel log reports it (Xid 79)",
    stopsWork: true,
    lookAgainSeconds: 5,
    alertAfterSeconds: 60,
  },
  gpus_missing: {
    title: "GPUs missing",
    severity: "critical",
    meaning:
      "Fewer GPUs were detected than RINGRIFT_EXPECTED_GPUS specifies, and the missing GPUs cannot be identified from the PCI bus.",
    howToTell: "`nvidia-smi -L | wc -l` on the node reports fewer GPUs than expected.",
    remedy: [
      advise.task(
        "Compare `lspci -d 10de:` with `nvidia-smi -L`, or correct RINGRIFT_EXPECTED_GPUS.",
        "lspci -d 10de:",
      ),
    ],
    jobEffect: "none",
    stopsWork: true,
    lookAgainSeconds: 5,
    alertAfterSeconds: 60,
  },
  gpu_needs_reset: {
    title: "GPU needs reset",
    severity: "critical",
    meaning: "The GPU has stopped working and requires a reset.",
    howToTell:
      "`dmesg -T | grep Xid` on the node shows the error. With recent drivers, `nvidia-smi -q | grep 'Recovery Action'` shows the required recovery action.",
    remedy: [advise.drain(), advise.resetGpu("Reset the GPU (nvidia-smi --gpu-reset -i BUS_ID) or reboot.")],
    jobEffect: "hardware",
    plural: "need a reset or a reboot",
    stopsWork: true,
    looks: 1,
  },
  gpu_broken: {
    title: "GPU hardware failure",
    severity: "critical",
    meaning:
      "The GPU has a hardware fault that a reset cannot fix, such as a row remapping failure. The severity is warning if the GPU only shows signs of wear.",
    howToTell:
      "`nvidia-smi -q -d ROW_REMAPPER` on the node shows `Remapping Failure Occurred: Yes`, or `dmesg -T | grep Xid` shows the error.",
    remedy: [advise.drain(), advise.service("Replace the GPU.")],
    jobEffect: "hardware",
    plural: "have hardware failures",
    looks: 1,
    needsInspection: true,
  },
  gpu_memory_errors: {
    title: "Uncorrectable GPU memory errors",
    severity: "critical",
    meaning: "The GPU reported uncorrectable ECC memory errors.",
    howToTell: "`nvidia-smi -q -d ECC` on the node shows uncorrectable errors under Volatile.",
    remedy: [
      advise.drain(),
      advise.resetGpu(),
      advise.task("Notify the job owners: their results may be corrupted."),
    ],
    jobEffect: "hardware",
    plural: "had uncorrectable ECC errors",
    looks: 1,
  },
  gpu_repair_pending: {
    title: "GPU repair pending",
    severity: "warning",
    meaning:
      "A row remap or page retirement is pending until the next GPU reset, or the driver recommends a non-urgent recovery action.",
    howToTell: "`nvidia-smi -q -d ROW_REMAPPER,PAGE_RETIREMENT` on the node shows `Pending: Yes`.",
    remedy: [advise.drain("when convenient"), advise.resetGpu()],
    jobEffect: "related",
    plural: "have repairs pending a reset",
    looks: 1,
  },
  gpu_overheating: {
    title: "GPU overheating",
    severity: "critical",
    meaning:
      "The GPU is thermally throttled. The severity is warning if the GPU is within 5 °C of its slowdown threshold, or if only its memory is overheating.",
    howToTell: "`nvidia-smi -q -d TEMPERATURE` on the node shows the temperature and the slowdown threshold.",
    remedy: [advise.task("Check fans, airflow, inlet temperature and power limit.")],
    jobEffect: "related",
    slows: ["gpu_throttled", "node_fault"],
    expectedDuring: "load_test",
    plural: "are overheating",
    shared: { symptom: "GPUs are overheating", remedy: checkCooling },
    directReport: inKernelLog,
    looks: 3,
    lookAgainSeconds: 30,
    looksToEnd: 3,
    alertAfterSeconds: 60,
  },
  gpu_slowed: {
    title: "GPU throttled",
    severity: "warning",
    meaning:
      "GPU clocks are lower than expected, usually because of a power supply problem or locked clocks. The fault is also raised if a GPU under load runs below 33% of its maximum clock or stays in a power-saving state.",
    howToTell: "`nvidia-smi -q -d PERFORMANCE` on the node shows the active throttle reasons.",
    remedy: [advise.task("Check the chassis power supplies and power cables.")],
    jobEffect: "none",
    slows: ["gpu_throttled", "node_fault"],
    expectedDuring: "load_test",
    plural: "are throttled",
    shared: {
      symptom: "GPUs are throttled",
      remedy: [
        advise.task("Check the power that these nodes share: feeds, PDUs, power shelves and power caps."),
      ],
    },
    looks: 3,
    lookAgainSeconds: 30,
    looksToEnd: 3,
    alertAfterSeconds: 300,
  },
  gpu_pcie_lanes_missing: {
    title: "GPU PCIe link width degraded",
    severity: "warning",
    meaning:
      "Under load, the GPU's PCIe link is narrower than the GPU and slot support, which reduces bandwidth.",
    howToTell:
      "`nvidia-smi --query-gpu=index,pcie.link.width.current,pcie.link.width.max --format=csv` on the node shows the current and maximum link width.",
    remedy: [advise.drain(), advise.service("Reseat the GPU or its riser.")],
    jobEffect: "none",
    slows: ["node_fault"],
    plural: "have reduced PCIe link width",
    looks: 3,
    lookAgainSeconds: 30,
    looksToEnd: 3,
  },
  gpu_pcie_slow: {
    title: "GPU PCIe link speed degraded",
    severity: "warning",
    meaning: "Under load, the GPU's PCIe link is running below its maximum generation.",
    howToTell:
      "Run `nvidia-smi --query-gpu=index,pcie.link.gen.current,pcie.link.gen.max --format=csv` on the node while the GPU is busy. An idle GPU always shows a low generation.",
    remedy: [
      advise.drain(),
      advise.service("Reseat the GPU or its riser. Then check the PCIe settings in the BIOS."),
    ],
    jobEffect: "none",
    slows: ["node_fault"],
    plural: "have reduced PCIe link speed",
    looks: 3,
    lookAgainSeconds: 30,
    looksToEnd: 3,
    alertAfterSeconds: 300,
  },
  gpu_differs: {
    title: "GPU configuration mismatch",
    severity: "warning",
    meaning:
      "The GPU's power limit, ECC mode, compute mode, memory size, clocks or PCIe width differ from other GPUs of the same model in the node. Multi-GPU jobs run at the speed of the slowest GPU.",
    howToTell:
      "`nvidia-smi --query-gpu=index,power.limit,ecc.mode.current,memory.total,clocks.max.sm --format=csv` on the node shows the GPUs side by side.",
    remedy: [
      advise.task("Use nvidia-smi to match the settings of the other GPUs."),
      advise.note("If the setting cannot be applied, have the GPU inspected."),
    ],
    jobEffect: "none",
    slows: ["gpu_throttled", "node_fault"],
    expectedDuring: "load_test",
    plural: "differ from their peers",
    lookAgainSeconds: 30,
  },
  gpu_odd: {
    title: "GPU outlier",
    severity: "warning",
    meaning:
      "The GPU has been an outlier among GPUs of the same model in the node for 5 minutes. It has lower clocks or power draw than peers running the same job, a slower link, or a high correctable error rate, either sustained or in recurring bursts. A job runs at the speed of its slowest GPU.",
    howToTell:
      "`nvidia-smi dmon -s puce` on the node shows power, utilization, clocks and errors for each GPU. `nvidia-smi nvlink -s` shows NVLink speeds.",
    remedy: [
      advise.drain("when convenient"),
      advise.resetGpu(),
      advise.note("If the fault recurs, have the GPU inspected."),
    ],
    jobEffect: "none",
    slows: ["gpu_throttled"],
    plural: "are outliers among their peers",
    looks: 11,
    lookAgainSeconds: 30,
    looksToEnd: 3,
    alertAfterSeconds: 300,
  },
  gpu_inforom_corrupt: {
    title: "GPU infoROM corrupt",
    severity: "warning",
    meaning:
      "The infoROM, which stores the GPU's serial number and error history, is corrupted. The GPU still works, but may lose its record of faulty memory.",
    howToTell:
      "`nvidia-smi` on the node prints `WARNING: infoROM is corrupted at gpu` followed by the bus ID.",
    remedy: [advise.task("Have the GPU inspected when convenient. Running jobs can continue.")],
    jobEffect: "none",
    plural: "have a corrupt infoROM",
    lookAgainSeconds: 30,
  },
  gpu_unlicensed: {
    title: "GPU unlicensed",
    severity: "warning",
    meaning: "The vGPU is unlicensed. The driver progressively reduces its performance.",
    howToTell: "`nvidia-smi -q | grep -A 3 License` in the virtual machine shows `Unlicensed`.",
    remedy: [
      advise.task(
        "Check the license server and client token (/etc/nvidia/ClientConfigToken), then run: systemctl restart nvidia-gridd",
      ),
    ],
    jobEffect: "none",
    expectedDuring: "boot",
    plural: "have no vGPU license",
    looks: 3,
    lookAgainSeconds: 30,
    alertAfterSeconds: 600,
  },
  nvlink_down: {
    title: "NVLink down",
    severity: "warning",
    meaning:
      "An NVLink went down or failed to recover from an error. On nodes with 4 or more GPUs, the fault is also raised if a GPU has fewer active links than most of its peers, or if the baseboard has no active links.",
    howToTell:
      "`nvidia-smi nvlink --status` on the node shows a link as inactive, or `dmesg -T | grep NVRM` shows Xid 74, Xid 144 to 150 or link errors.",
    remedy: [
      advise.task("Check the kernel log for Xid 74 or 144 to 150, and for SXid errors."),
      advise.drain(),
      advise.resetGpu("Reset all the node's GPUs together."),
    ],
    jobEffect: "related",
    blocks: "collective",
    slows: ["node_fault"],
    expectedDuring: "boot",
    plural: "have inactive NVLinks",
    shared: { symptom: "NVLinks are down", remedy: checkNvSwitches },
    lookAgainSeconds: 30,
  },
  nvlink_errors: {
    title: "NVLink errors",
    severity: "warning",
    meaning:
      "An NVLink's error counters grew in consecutive samples, or it had 3 separate recoveries or error bursts within 6 hours. Retransmissions reduce bandwidth, and a link that keeps recovering may fail. Recurring errors clear after 3 hours without an event, or when the counters are reset.",
    howToTell:
      "Run `nvidia-smi nvlink -e` on the node and compare the link's counters with those of the other links. Repeat after an hour to see whether they increase.",
    remedy: [
      advise.drain("when convenient"),
      advise.resetGpu("Reset all the node's GPUs together."),
      advise.note("If the errors recur, have the GPU inspected."),
    ],
    jobEffect: "related",
    slows: ["node_fault"],
    plural: "have NVLink data errors",
    shared: { symptom: "NVLinks have errors", remedy: checkNvSwitches },
    looks: 3,
    lookAgainSeconds: 60,
    looksToEnd: 3,
  },
  nvlink_fabric_error: {
    title: "NVLink fabric error",
    severity: "critical",
    meaning:
      "The GPU failed to join the NVLink fabric, or an NVSwitch failed. GPUs cannot communicate at full bandwidth. The severity is warning if the fabric is only degraded, or if the GPU is in a different NVLink clique from its peers. A fabric that is not ready makes CUDA fail to initialize. It is a warning at first, and critical once the agent has observed it for 10 minutes.",
    howToTell:
      "`nvidia-smi -q | grep -A 3 Fabric` on the node shows a state other than `Completed` and `Success`, or `dmesg -T | grep SXid` shows an error.",
    remedy: [
      advise.task("Check Fabric Manager (systemctl status nvidia-fabricmanager)."),
      advise.drain(),
      advise.reboot(),
    ],
    jobEffect: "hardware",
    blocks: "collective",
    slows: ["node_fault"],
    expectedDuring: "boot",
    plural: "have NVLink fabric errors",
    shared: { symptom: "The NVLink fabric has errors", remedy: checkNvSwitches },
    directReport: inKernelLog,
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  gpu_memory_held: {
    title: "Orphaned GPU memory",
    severity: "warning",
    meaning:
      "More than 2 GiB of GPU memory is allocated but not owned by any running process. New jobs may run out of memory.",
    howToTell: "`nvidia-smi` on the node shows memory in use but lists no process for the GPU.",
    remedy: [
      advise.task("Find the process holding the GPU (fuser -v /dev/nvidia*) and ask its owner to stop it."),
      advise.note("If there is none, drain the node and reset the GPU."),
    ],
    jobEffect: "none",
    expectedDuring: "load_test",
    plural: "have leaked memory",
    looks: 3,
    lookAgainSeconds: 30,
    alertAfterSeconds: 300,
  },
  gpu_error: {
    title: "GPU error",
    severity: "warning",
    meaning:
      "The GPU driver logged a GPU hang or an error that terminated an application. The cause may be a hardware fault.",
    howToTell: "`dmesg -T | grep -E 'NVRM|amdgpu'` on the node shows the error and the affected process.",
    remedy: [
      advise.task("If the scheduler has ended the job, resubmit it."),
      advise.note("If other jobs also fail on this GPU, have it inspected."),
    ],
    jobEffect: "related",
    looks: 1,
  },
  gpu_program_error: {
    title: "GPU application error",
    severity: "info",
    meaning:
      "An application caused a GPU error (Xid 13, 31, 43 or 45) or loaded libraries that are incompatible with the driver. This is not a hardware fault.",
    howToTell: "`dmesg -T | grep NVRM` on the node shows the error and the process that caused it.",
    remedy: [advise.task("Check the job log.")],
    jobEffect: "application",
    looks: 1,
  },
  gpu_fails_programs: {
    title: "Repeated application failures on a GPU",
    severity: "warning",
    meaning:
      "Three different applications hit errors (Xid 13, 31 or 43) on the same GPU within 7 days. Such errors are normally application bugs, but failures across applications suggest faulty hardware. All Python jobs count as one application. Errors that occur on several GPUs simultaneously are ignored.",
    howToTell:
      "`ringrift node NODE` lists the applications. `dmesg -T | grep Xid` on the node shows their errors.",
    remedy: [
      advise.drain(),
      advise.service("Run GPU diagnostics (dcgmi diag -r 3)."),
      advise.note("If they fail, replace the GPU."),
    ],
    jobEffect: "none",
    plural: "are causing repeated application failures",
    looks: 1,
    needsInspection: true,
  },
  gpu_driver_failed: {
    title: "GPU driver failed",
    severity: "critical",
    meaning:
      "The GPU driver failed to load or failed to initialize a GPU. If the fault reports a specific cause, such as a disconnected power cable, missing firmware or an unsupported GPU, follow its recommended action: rebooting will not help. An unsupported GPU is a warning if other GPUs are working.",
    howToTell:
      "`nvidia-smi` on the node fails or omits the GPU, and `dmesg -T | grep -E 'NVRM|nvidia|amdgpu'` shows the cause.",
    remedy: [advise.drain(), advise.reboot(), advise.note("If the fault recurs, reinstall the driver.")],
    jobEffect: "hardware",
    plural: "failed driver initialization",
    looks: 1,
  },
  gpu_driver_hung: {
    title: "GPU driver hung",
    severity: "critical",
    meaning:
      "nvidia-smi has not responded for 2 minutes, so GPU health is unknown. The driver is hung, often because of a single faulty GPU.",
    howToTell: "`timeout -s KILL 30 nvidia-smi` on the node times out.",
    remedy: [
      advise.drain(),
      advise.reboot(),
      advise.note("Check the kernel log for NVRM messages, which often identify the GPU."),
    ],
    jobEffect: "hardware",
    holdsProcesses: true,
    stopsWork: true,
    looks: 1,
  },
});
