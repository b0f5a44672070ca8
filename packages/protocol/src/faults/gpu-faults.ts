// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of GPUs, their memory, their links and their driver. */
export const gpuFaults = faultsOfPart({
  gpu_lost: {
    severity: "critical",
    meaning: "The GPU does not answer any more. It fell off the bus, or nvidia-smi no longer lists it.",
    howToTell:
      "`nvidia-smi -L` on the node does not list the GPU or shows an error for it. `dmesg -T | grep Xid` often shows Xid 79.",
    action:
      "Drain the node, then reboot it. If the GPU does not come back, have it inspected. If it was taken out on purpose, run `ringrift accept NODE`.",
    drainAdvice: "drain",
    stopsWork: true,
    lookAgainSeconds: 5,
    alertAfterSeconds: 60,
  },
  gpus_missing: {
    severity: "critical",
    meaning:
      "Fewer GPUs answer than RINGRIFT_EXPECTED_GPUS says, and the PCI bus does not show which ones are missing.",
    howToTell: "`nvidia-smi -L | wc -l` on the node counts fewer GPUs than it should have.",
    action: "Compare `lspci -d 10de:` with `nvidia-smi -L`, or correct RINGRIFT_EXPECTED_GPUS.",
    stopsWork: true,
    lookAgainSeconds: 5,
    alertAfterSeconds: 60,
  },
  gpu_needs_reset: {
    severity: "critical",
    meaning: "The GPU stopped working and needs a reset.",
    howToTell:
      "`dmesg -T | grep Xid` on the node shows the error. With a new driver, `nvidia-smi -q | grep 'Recovery Action'` shows what the GPU needs.",
    action: "Drain the node, then reset the GPU (nvidia-smi --gpu-reset -i BUS_ID) or reboot.",
    drainAdvice: "drain",
    stopsWork: true,
    looks: 1,
  },
  gpu_broken: {
    severity: "critical",
    meaning:
      "The GPU has a hardware fault that a reset does not repair, such as memory without spare rows. It is a warning while the GPU is only worn.",
    howToTell:
      "`nvidia-smi -q -d ROW_REMAPPER` on the node shows `Remapping Failure Occurred: Yes`, or `dmesg -T | grep Xid` shows the error.",
    action: "Drain the node and have the GPU replaced.",
    drainAdvice: "drain",
    looks: 1,
  },
  gpu_memory_errors: {
    severity: "critical",
    meaning: "The memory of the GPU returned wrong data that ECC could not correct.",
    howToTell: "`nvidia-smi -q -d ECC` on the node shows uncorrectable errors under Volatile.",
    action: "Drain the node, then reset the GPU. Tell the owners of its jobs: their results can be wrong.",
    drainAdvice: "drain",
    looks: 1,
  },
  gpu_repair_pending: {
    severity: "warning",
    meaning:
      "The GPU found bad memory and replaces it at its next reset, or its driver asks for a repair that can wait.",
    howToTell: "`nvidia-smi -q -d ROW_REMAPPER,PAGE_RETIREMENT` on the node shows `Pending: Yes`.",
    action: "Drain the node when it suits you, then reset the GPU.",
    drainAdvice: "drain",
    looks: 1,
  },
  gpu_overheating: {
    severity: "critical",
    meaning:
      "The GPU is so hot that it slows down. It is a warning from 5 °C below that limit, and when only its memory is too hot.",
    howToTell:
      "`nvidia-smi -q -d TEMPERATURE` on the node shows the temperature and the limit at which the GPU slows down.",
    action: "Check fans, airflow, inlet temperature and power limit.",
    looks: 3,
    lookAgainSeconds: 30,
    looksToEnd: 3,
    alertAfterSeconds: 60,
  },
  gpu_slowed: {
    severity: "warning",
    meaning:
      "The clocks of the GPU are lower than they should be, usually because of its power supply or of locked clocks. Under load, a clock below a third of the highest counts too, and so does a power-saving state.",
    howToTell: "`nvidia-smi -q -d PERFORMANCE` on the node shows which reason for a slowdown is active.",
    action: "Check the power supplies and power cables of the chassis.",
    looks: 3,
    lookAgainSeconds: 30,
    looksToEnd: 3,
    alertAfterSeconds: 300,
  },
  gpu_pcie_lanes_missing: {
    severity: "warning",
    meaning: "Under load, the GPU uses fewer PCIe lanes than GPU and slot have, so that data moves slowly.",
    howToTell:
      "`nvidia-smi --query-gpu=index,pcie.link.width.current,pcie.link.width.max --format=csv` on the node shows the lanes in use and the lanes that there are.",
    action: "Drain the node and reseat the GPU or its riser.",
    drainAdvice: "drain",
    looks: 3,
    lookAgainSeconds: 30,
    looksToEnd: 3,
  },
  gpu_pcie_slow: {
    severity: "warning",
    meaning: "The PCIe link of the GPU runs at a lower generation than it can while the GPU is busy.",
    howToTell:
      "Run `nvidia-smi --query-gpu=index,pcie.link.gen.current,pcie.link.gen.max --format=csv` on the node while the GPU is busy. An idle GPU always shows a low generation.",
    action: "Drain the node and reseat the GPU or its riser. Then check the PCIe settings of the BIOS.",
    drainAdvice: "drain",
    looks: 3,
    lookAgainSeconds: 30,
    looksToEnd: 3,
    alertAfterSeconds: 300,
  },
  gpu_differs: {
    severity: "warning",
    meaning:
      "The GPU has another power limit, ECC mode, compute mode, memory size, clock or PCIe width than the other GPUs of its model in the node. Jobs that use them all run at the speed of the slowest.",
    howToTell:
      "`nvidia-smi --query-gpu=index,power.limit,ecc.mode.current,memory.total,clocks.max.sm --format=csv` on the node shows the GPUs side by side.",
    action:
      "Set the GPU like the others with nvidia-smi. If it does not take the setting, have it inspected.",
    lookAgainSeconds: 30,
  },
  gpu_odd: {
    severity: "warning",
    meaning:
      "For 5 minutes the GPU has been far from the other GPUs of its model in the node. It is slower or draws less power while they work for the same job, has a slower link, or corrects many errors. A job runs at the speed of its slowest GPU.",
    howToTell:
      "`nvidia-smi dmon -s puce` on the node shows power, load, clocks and errors of the GPUs side by side. `nvidia-smi nvlink -s` shows the speed of the NVLinks.",
    action: "Drain the node when it suits you, then reset the GPU. If it comes back, have the GPU inspected.",
    drainAdvice: "drain",
    looks: 11,
    lookAgainSeconds: 30,
    looksToEnd: 3,
    alertAfterSeconds: 300,
  },
  gpu_inforom_corrupt: {
    severity: "warning",
    meaning:
      "The memory in which the GPU keeps its serial number and its history of errors is damaged. The GPU computes, but it may forget which of its memory is bad.",
    howToTell: "`nvidia-smi` on the node ends with `WARNING: infoROM is corrupted at gpu` and the bus id.",
    action: "Have the GPU inspected when it suits you. Its jobs can run on.",
    lookAgainSeconds: 30,
  },
  gpu_unlicensed: {
    severity: "warning",
    meaning: "The virtual GPU has no licence. Its driver slows it down more and more.",
    howToTell: "`nvidia-smi -q | grep -A 3 License` in the virtual machine shows `Unlicensed`.",
    action:
      "Check the licence server and its token (/etc/nvidia/ClientConfigToken), then run: systemctl restart nvidia-gridd",
    looks: 3,
    lookAgainSeconds: 30,
    alertAfterSeconds: 600,
  },
  nvlink_down: {
    severity: "warning",
    meaning:
      "An NVLink of the GPU went down or did not recover from an error. Among four or more GPUs, it also counts when one has fewer active links than most, or when their board has none.",
    howToTell:
      "`nvidia-smi nvlink --status` on the node shows a link as inactive, or `dmesg -T | grep NVRM` shows Xid 74 or lines about links.",
    action:
      "Read the kernel log for Xid 74 and SXid lines. Drain the node, then reset all its GPUs together.",
    drainAdvice: "drain",
    lookAgainSeconds: 30,
  },
  nvlink_errors: {
    severity: "warning",
    meaning: "An NVLink of the GPU damages data again and again. It sends it anew, which costs speed.",
    howToTell: "Run `nvidia-smi nvlink -e` on the node twice, a minute apart: the counters grow.",
    action:
      "Drain the node when it suits you, then reset all its GPUs together. If the errors come back, have the GPU inspected.",
    drainAdvice: "drain",
    looks: 3,
    lookAgainSeconds: 60,
    looksToEnd: 3,
  },
  nvlink_fabric_error: {
    severity: "critical",
    meaning:
      "The GPU could not join the NVLink fabric, or an NVSwitch failed. GPUs cannot exchange data at full speed. It is a warning when the fabric is only limited or not ready, or the GPU is in another NVLink clique than the others.",
    howToTell:
      "`nvidia-smi -q | grep -A 3 Fabric` on the node shows anything but `Completed` and `Success`, or `dmesg -T | grep SXid` shows an error.",
    action:
      "Check the fabric manager (systemctl status nvidia-fabricmanager). Drain the node, then reboot it.",
    drainAdvice: "drain",
    lookAgainSeconds: 15,
    alertAfterSeconds: 60,
  },
  gpu_memory_held: {
    severity: "warning",
    meaning:
      "Over 2 GiB of the GPU's memory are in use, but no running process owns them. New jobs run out of memory.",
    howToTell: "`nvidia-smi` on the node shows memory in use, but no process of this GPU.",
    action:
      "Find the process that holds the GPU (fuser -v /dev/nvidia*) and ask its owner to end it. If there is none, drain the node and reset the GPU.",
    looks: 3,
    lookAgainSeconds: 30,
    alertAfterSeconds: 300,
  },
  gpu_error: {
    severity: "warning",
    meaning:
      "The GPU driver logged an error that ended a program, or a GPU that hangs. The hardware can be the cause.",
    howToTell:
      "`dmesg -T | grep -E 'NVRM|amdgpu'` on the node shows the error and the program that it ended.",
    action: "Start the job again. If other jobs fail on this GPU too, have it inspected.",
    looks: 1,
  },
  gpu_program_error: {
    severity: "info",
    meaning:
      "A program used the GPU wrongly (Xid 13, 31, 43 or 45), or brought libraries that do not fit the driver. The GPU is fine.",
    howToTell: "`dmesg -T | grep NVRM` on the node shows the error and the program that made it.",
    action: "Read the log of the job.",
    looks: 1,
  },
  gpu_fails_programs: {
    severity: "warning",
    meaning:
      "Three different programs made errors on the same GPU within a week (Xid 13, 31 or 43). One program is at fault for its own errors; for those of three the GPU may be. All Python jobs count as one program. An error on several GPUs at once counts for none.",
    howToTell:
      "`ringrift node NODE` names the programs. `dmesg -T | grep Xid` on the node shows their errors.",
    action: "Drain the node and test the GPU (dcgmi diag -r 3). If the test fails, have the GPU replaced.",
    drainAdvice: "drain",
    looks: 1,
  },
  gpu_driver_failed: {
    severity: "critical",
    meaning:
      "The GPU driver could not start, or cannot use one GPU. Where the fault names a cause, such as a power cable, missing firmware or a GPU that the driver does not support, a reboot does not help: do what the fault says. A GPU that it does not support is a warning while others work.",
    howToTell:
      "`nvidia-smi` on the node fails or lacks the GPU, and `dmesg -T | grep -E 'NVRM|nvidia|amdgpu'` shows why.",
    action: "Drain the node, then reboot it. If it happens again, install the driver again.",
    drainAdvice: "drain",
    looks: 1,
  },
  gpu_driver_hung: {
    severity: "critical",
    meaning:
      "nvidia-smi has not answered for 2 minutes, so the state of the GPUs is unknown. The GPU driver hangs, often because of one GPU.",
    howToTell: "`timeout -s KILL 30 nvidia-smi` on the node ends without an answer.",
    action: "Drain the node, then reboot it. Read the kernel log for NVRM lines: they often name the GPU.",
    drainAdvice: "drain",
    stopsWork: true,
    looks: 1,
  },
});
