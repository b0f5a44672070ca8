import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, hour, minute, type Wording } from "../fault-rule.ts";

/** Without its partition. Floppies, CD drives and loop devices fail on healthy hosts. */
const drive = "((?!fd|sr|loop|zram)(?:x?[shv]d[a-z]+|nvme\\d+(?:c\\d+)?n\\d+|[nr]bd\\d+|[\\w.-]+))";
const nvme = "^(?:nvme )?(nvme\\d+)(?:n\\d+)?: ";

const ifAgain = [
  advise.note(
    "If the fault recurs, boot with nvme_core.default_ps_max_latency_us=0 pcie_aspm=off, or replace the drive.",
  ),
];

function nvmeWords(message: string): Wording {
  if (message.includes("controller is down"))
    return { summary: "NVMe drive % stopped responding and is being reset", remedy: ifAgain };
  if (!/Disabling device|Removing after probe/.test(message)) return {};
  return {
    summary: "NVMe drive % is still unresponsive after a reset",
    remedy: [advise.drain(), advise.service("Power-cycle the node."), ...ifAgain],
  };
}

/** Drives, their controllers, and volumes of other machines. */
export const diskRules: readonly FaultRule[] = [
  {
    name: "lost_completion",
    kind: "interrupts_lost",
    part: "disk",
    summary: "Drive % is slow because of lost interrupts",
    shapes: [new RegExp(`${nvme}I/O .* timeout, completion polled`)],
    remedy: [
      advise.note("Data is not affected."),
      advise.task("Update the drive and motherboard firmware, or boot with pcie_aspm=off."),
      advise.note("For a virtual machine, contact the provider."),
    ],
    windowSeconds: hour,
  },
  {
    // volumes.ts gives this rule the lines of other rules too, where their disk is no drive of this node.
    name: "volume",
    kind: "volume_disconnected",
    part: "disk",
    summary: "Volume % lost its connection or was detached while in use",
    shapes: [
      /^(session\d+): session recovery timed out/,
      new RegExp(
        `${nvme}(?:Failed reconnect attempt|I/O .* type \\d+ opcode .* timeout|queue \\d+: timeout (?:request|cid))`,
      ),
      /^block (nbd\d+): (?:Connection timed out|Possible stuck request|Dead connection)/,
      /^rbd: (rbd\d+): (?:read|write) .*result -\d/,
      new RegExp(`^(?:\\w+: )?recoverable transport error, dev ${drive}`),
      new RegExp(`^(?:\\w+: )?reservation conflict error, dev ${drive}`),
      /^sd \S+ \[(\w+)\] .*hostbyte=DID_TRANSPORT_(?:FAILFAST|DISRUPTED)/,
    ],
    windowSeconds: 15 * minute,
  },
  {
    name: "io_error",
    kind: "disk_errors",
    part: "disk",
    summary: "I/O errors on disk %",
    shapes: [
      new RegExp(
        `^(?:\\w+: )?(?:I/O|critical (?:medium|target|nexus|space allocation)|protection|timeout|device offline) error, dev ${drive}(?!.*\\((?:DISCARD|WRITE_ZEROES)\\))`,
      ),
      new RegExp(`^Buffer I/O error on dev(?:ice)? ${drive}`),
      // Programs that look for file systems read past the two sectors of an extended partition.
      new RegExp(`^${drive}(?:p?\\d+)?: rw=\\d+,.* limit=(?![1-9]\\b)\\d+`),
      /^block (nvme\d+n\d+): no available path - failing I\/O/,
      /^(nvme\d+n\d+): .*\(sct 0x2 \/ sc 0x8[0-5]\)/,
      new RegExp(
        `${nvme}(?:I/O (?:tag )?\\d+.*timeout|controller is down|Device not ready|Disabling device|Removing after probe failure|resetting controller due to persistent)`,
      ),
      /^sd (?:\S+ \[(\w+)\]|([\d:]+):) .*(?:Unrecovered read error|Medium Error|Hardware Error|Device offlined|rejecting I\/O to|timing out command)/i,
      /^(ata[\d.]+): failed command: (?:READ|WRITE|FLUSH)/,
    ],
    words: (_, message) => nvmeWords(message),
    windowSeconds: hour,
  },
  {
    name: "disk_controller",
    kind: "hardware_error",
    part: "pci",
    summary: "Disk controller % failed",
    shapes: [
      /^megaraid_sas (\S+): .*(?:FW in FAULT state|killing adapter|HBA is killed)/,
      /^(?:hpsa|smartpqi) (\S+): (?:Controller lockup detected|controller is offline)/,
      /^(mpt[23]sas_cm\d+): (?:SAS host is non-operational|fault_state\()/,
    ],
    words: (_, message) =>
      /fault.state/i.test(message) ? { summary: "Disk controller % failed and is being reset" } : {},
    // A file system that fails with it is critical by its own lines.
    severity: "warning",
    remedy: [
      advise.drain(),
      advise.service("Check the controller log (storcli, ssacli), and update its firmware."),
    ],
    windowSeconds: day,
  },
];
