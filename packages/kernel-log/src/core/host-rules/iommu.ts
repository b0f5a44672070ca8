import { advise } from "@ringrift/protocol/internal";
import { type FaultRule, hour, type Wording } from "../fault-rule.ts";
import { majorDriver } from "./line-context.ts";

const ofMinorDriver = new RegExp(`^(?!${majorDriver} |pci |iommu |arm-smmu)[\\w-]+ [0-9a-f:.]+: `);

/** Sound, USB and the chipset make a few faults at the boot of healthy hosts. */
function ofDevice([written]: readonly (string | undefined)[], message: string): Wording {
  // Linux 5.14 writes 0x3b:0x00.0.
  const address = written?.replaceAll("0x", "");
  const subject = address === undefined || /^\w{4,}:/.test(address) ? address : `0000:${address}`;
  const isOfChipset = subject?.startsWith("0000:00:") === true && /^(?:DMAR|AMD-Vi)/i.test(message);
  const isMinor = isOfChipset || ofMinorDriver.test(message) || /\[INTR-REMAP\]|minor device/.test(message);
  return { ...(subject === undefined ? {} : { subject }), ...(isMinor ? { needed: 100 } : {}) };
}

/** The IOMMUs of AMD, Intel and Arm. */
export const iommuRules: readonly FaultRule[] = [
  {
    name: "iommu_fault",
    kind: "iommu_fault",
    part: "pci",
    summary: "The IOMMU blocked DMA from a PCIe device (%)",
    shapes: [
      /AMD-Vi: Event logged \[(?:IO_PAGE_FAULT|INVALID_DEVICE_REQUEST|ILLEGAL_DEV_TABLE_ENTRY) device=([0-9a-f:.]+)/,
      /^\S+ ([0-9a-f:.]+): (?:AMD-Vi: )?Event logged \[IO_PAGE_FAULT/,
      /^(?:dmar: )?DMAR: ?\[[^\]]+\] Request device \[([0-9a-fx:.]+)\]/,
      /^arm-smmu-v3 \S+ event: F_\w+ client: ([0-9a-f]+:[0-9a-f:.]+)/,
      /^arm-smmu-v3 \S+ event 0x1[0-3] received/,
      /^arm-smmu \S+ Unhandled context fault/,
    ],
    words: ofDevice,
    windowSeconds: hour,
    limitedBy: ["dmar_fault", "amd_iommu_report_page_fault", "arm_smmu_evtq_thread"],
  },
  {
    name: "iommu_timeout",
    kind: "iommu_fault",
    part: "pci",
    summary: "The IOMMU timed out waiting for a PCIe device (%)",
    shapes: [
      /AMD-Vi: Event logged \[IOTLB_INV_TIMEOUT device=([0-9a-f:.]+)/,
      /^AMD-Vi: Completion-Wait loop timed out/,
      /^DMAR: VT-d detected Invalidation Time-out Error/,
      /^arm-smmu-v3 \S+ CMD(?:_SYNC|Q) timeout/,
      /^arm-smmu-v3 \S+ CMDQ error .*ATC invalidate timeout/,
    ],
    words: (groups) => ofDevice(groups, ""),
    remedy: [
      advise.note("The device may hang."),
      advise.drain(),
      advise.reboot(),
      advise.note("If the fault recurs, boot with pci=noats."),
    ],
    windowSeconds: hour,
  },
];
