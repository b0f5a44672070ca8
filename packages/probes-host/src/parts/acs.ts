// core: pure

import type { HostParts } from "@ringrift/probe-kit";
import { createFault, type Fault } from "@ringrift/protocol";
import { counted } from "@ringrift/protocol/internal";

/** IDs of PCIe extended capabilities. Both have their control register at offset 6. */
const capabilities = { acs: 0x0d, ats: 0x0f } as const;
const firstCapability = 0x100;
/** As many as fit in the configuration space; it ends a list that loops. */
const maxCapabilities = 480;
/** ReqRedir and CmpltRedir. */
const redirectBits = 0x0c;
const directTranslatedBit = 0x40;
const atsEnabledBit = 0x8000;

/** The control register of a capability; 0 if the device lacks it, or the data ends before it. */
function controlOf(config: Uint8Array, capability: keyof typeof capabilities): number {
  const view = new DataView(config.buffer, config.byteOffset, config.byteLength);
  let at = firstCapability;
  for (let left = maxCapabilities; left > 0 && at >= firstCapability && at + 8 <= config.length; left -= 1) {
    if (view.getUint16(at, true) === capabilities[capability]) return view.getUint16(at + 6, true);
    at = (view.getUint16(at + 2, true) >> 4) & ~3;
  }
  return 0;
}

/** Whether a port sends peer traffic through the root complex. */
export function redirects(port: Uint8Array): boolean {
  return (controlOf(port, "acs") & redirectBits) !== 0;
}

/** Whether the card uses ATS, and the port routes translated requests directly. */
export function isBypassed(port: Uint8Array, card: Uint8Array): boolean {
  return (
    (controlOf(port, "acs") & directTranslatedBit) !== 0 && (controlOf(card, "ats") & atsEnabledBit) !== 0
  );
}

/**
 * The downstream switch ports between two devices; none if their traffic crosses the root complex anyway.
 * A path lists the root port, then the upstream and downstream port of each switch, then the device.
 */
export function switchPortsBetween(a: readonly string[], b: readonly string[]): string[] {
  const shared = a.findIndex((address, depth) => address !== b[depth]);
  if (shared < 2) return [];
  return [a, b].flatMap((path) => path.slice(0, -1).filter((_, depth) => depth >= shared && depth % 2 === 0));
}

/** One warning for the redirecting ports that have not been accepted. */
export function acsFaults(ports: readonly string[], parts: HostParts): Fault[] {
  const accepted = parts.known("acs-port").map(({ id }) => id);
  const open = ports.filter((port) => !accepted.includes(port));
  // Accepted ports stay listed, since none are found while drivers load after a reboot.
  parts.update(
    "acs-port",
    [...accepted, ...open].map((id) => ({ id, place: id, name: id, model: "", size: 0 })),
  );
  if (open.length === 0) return [];
  const summary = `ACS redirects GPUDirect RDMA traffic on ${counted(open.length, "PCIe switch port")}`;
  return [createFault("pcie_acs_enabled", "node", summary, { evidence: open.join(", ") })];
}
