import { type StartCause, startCauses } from "@ringrift/probes-gpu/internal";
import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule } from "../fault-rule.ts";
import { bus, nvrm } from "./line-starts.ts";

const theGpu = `^NVRM: The NVIDIA v?GPU ${bus} .*`;
/** Its numbers are the step that failed, the status of the driver and a line of its source. */
const adapter = `^NVRM: (?:GPU ${bus}: )?RmInitAdapter failed! \\(`;
const withStatus = (status: string): RegExp => new RegExp(`${adapter}0x\\w+:0x(?:${status}):`);

const firmware: StartCause = {
  summary: "No GPU firmware found for this driver version (%)",
  remedy: [
    advise.service(
      "Install the GSP firmware for the loaded driver in /lib/firmware/nvidia/VERSION, rebuild the initramfs, and reload the driver.",
    ),
  ],
};

function cause(
  name: "gpu_start" | "gpu_unsupported",
  { summary, remedy }: StartCause,
  shapes: readonly RegExp[],
  severity: "warning" | "critical" = "critical",
): FaultRule {
  const kind = "gpu_driver_failed";
  const words = () => ({ summary });
  return { name, kind, part: "gpu", summary, words, shapes, severity, remedy, windowSeconds: day };
}

/** Why NVIDIA's driver does not take a GPU or cannot start it. Those with a cause come first. */
export const nvidiaStartRules: readonly FaultRule[] = [
  // It is often an old card for the screen, beside the GPUs that work.
  cause(
    "gpu_unsupported",
    startCauses.unsupported,
    [new RegExp(`${theGpu} is not supported by`), new RegExp(`^NVRM: ignoring the legacy GPU ${bus}`)],
    "warning",
  ),
  // The driver names a legacy GPU only where it has others to load for.
  cause("gpu_unsupported", startCauses.unsupported, [
    /^NVRM: .*supported through the NVIDIA \S+ Legacy drivers/,
    /^NVRM: Open nvidia\.ko is only ready for use on Data Center GPUs/,
  ]),
  cause("gpu_start", startCauses.needsOpenModules, [
    new RegExp(`${theGpu} requires use of the NVIDIA open kernel modules`),
  ]),
  cause("gpu_start", startCauses.power, [
    new RegExp(`^NVRM: (?:GPU ${bus}: )?GPU does not have the necessary power cables`),
    withStatus("1c"),
  ]),
  cause("gpu_start", startCauses.interrupts, [
    /^NVRM: Can't find an IRQ for your NVIDIA card/,
    new RegExp(
      `^NVRM: (?:GPU ${bus}: )?(?:No interrupts of any type|Tried to get IRQ|request_irq\\(\\) failed)`,
    ),
    withStatus("45|46"),
  ]),
  cause(
    "gpu_start",
    {
      summary: "The BIOS did not assign BAR address space to a GPU (%)",
      remedy: [
        advise.service("Enable Above 4G Decoding in the BIOS, or boot with pci=realloc."),
        advise.note("For a virtual machine, increase the 64-bit MMIO window."),
      ],
    },
    [
      new RegExp(`^NVRM: .*BAR\\d is \\d+M @ 0x\\w+ \\(PCI:${bus}\\)`),
      /^NVRM: FATAL: Failed to re-allocate BAR1/,
      /^NVRM: This PCI I\/O region assigned to your NVIDIA device is invalid/,
    ],
  ),
  cause(
    "gpu_start",
    {
      summary: "The kernel failed to bring GPU memory online (%)",
      remedy: [
        advise.service(
          "Boot with memhp_default_state=online_movable, and disable udev rules that bring new memory online.",
        ),
      ],
    },
    [
      new RegExp(`${theGpu} requires auto onlining mode`),
      /^NVRM: (?:Failing GPU memory onlining|GPU memory zone movable auto onlining failed)/,
      withStatus("83"),
    ],
  ),
  cause("gpu_start", firmware, [
    new RegExp(`${adapter}0x61:`),
    new RegExp(`${nvrm}.*(?:No firmware image found|firmware image version mismatch)`),
  ]),
  // The proprietary modules run most GPUs without it. Other numbers than -2 are of a program that was killed.
  cause(
    "gpu_start",
    firmware,
    [
      new RegExp(
        `^nvidia ${bus}: Direct firmware load for nvidia/\\S+/gsp(?!_log)\\S* failed with error -2$`,
      ),
    ],
    "warning",
  ),
  cause(
    "gpu_start",
    {
      summary: "Confidential computing is enabled on the GPU but not the node (%)",
      remedy: [
        advise.service(
          "Disable confidential computing mode on the GPU, or use it in a confidential virtual machine.",
        ),
      ],
    },
    [new RegExp(`${nvrm}.*CPU does not support confidential compute`)],
  ),
  cause(
    "gpu_start",
    {
      summary: "GPU memory failed during driver initialization (%)",
      remedy: [
        advise.drain(),
        advise.service("Power-cycle the node."),
        advise.note("If the fault recurs, replace the GPU."),
      ],
    },
    // A broken frame buffer, an ECC error, training that failed, a test that failed.
    [withStatus("1|b|47|72")],
  ),
  cause(
    "gpu_start",
    {
      summary: "A GPU is bound to another driver (%)",
      remedy: [
        advise.task("`lspci -nnk -d 10de:` shows the bound driver.", "lspci -nnk -d 10de:"),
        advise.note(
          "If it is nouveau or nova, blacklist it in /etc/modprobe.d, rebuild the initramfs and reboot the node.",
        ),
      ],
    },
    [
      new RegExp(`^NVRM: GPU ${bus} is already bound to (?!\\S*vfio|pci-stub)`),
      /^NVRM: request_mem_region failed for /,
    ],
  ),
  {
    name: "gpu_driver",
    kind: "gpu_driver_failed",
    part: "gpu",
    summary: "The GPU driver failed to initialize (%)",
    shapes: [
      new RegExp(`^NVRM: (?:GPU ${bus}: )?(?:RmInitAdapter|rm_init_adapter\\S*) failed`),
      new RegExp(`^(?:nvidia|amdgpu)(?:: probe of ${bus}| ${bus}: probe with driver \\w+) failed with error`),
      /^NVRM: The NVIDIA (probe routine) failed/,
      /^NVRM: None of the NVIDIA (?:devices|graphics adapters) were (initialized)/,
    ],
    words: ([first = ""]) => (/^[pi]/.test(first) ? { summary: "The GPU driver failed to initialize" } : {}),
    windowSeconds: day,
  },
  {
    name: "gpu_taken",
    kind: "gpu_driver_failed",
    part: "gpu",
    summary: "Another driver has claimed % of the GPUs, blocking the NVIDIA driver",
    shapes: [/^NVRM: The NVIDIA probe routine was not called for (\d+) device/],
    remedy: [
      advise.task("`lspci -nnk -d 10de:` shows the bound driver.", "lspci -nnk -d 10de:"),
      advise.note(
        "If it is nouveau, blacklist it in /etc/modprobe.d, rebuild the initramfs and reboot the node.",
      ),
    ],
    windowSeconds: day,
  },
];
