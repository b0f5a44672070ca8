import type { FileSystemState } from "@ringrift/probe-kit/internal";
import type { HostFault } from "./host-fault.ts";

const maxDevices = 256;
const mountedWithErrors = /^EXT4-fs \(([^)]+)\): warning: mounting fs with errors/;
const mounted = /^(?:EXT4-fs|XFS) \(([^)]+)\): (re-mounted|mounted filesystem|Mounting)/;
/** XFS retries I/O errors, so only its corruption messages are lasting. */
const corruption = /^EXT4-fs error|^BTRFS|^XFS \S+ (?:Corruption|Metadata (?:corruption|CRC error))/i;

/** The state of each file system in this boot. Unlike a logged fault, it never expires. */
export interface FileSystemStates {
  takeMessage(message: string): void;
  takeFault(fault: HostFault): void;
  /** @param device A block device, or `all`. */
  clear(device: string): void;
  /** Replaced on each change. */
  readonly current: ReadonlyMap<string, FileSystemState>;
}

export function createFileSystemStates(
  saved: Readonly<Record<string, FileSystemState>> = {},
): FileSystemStates {
  let states = new Map(Object.entries(saved));
  /** Devices between the warning about their errors and the end of the mount. */
  const mounting = new Set<string>();

  function set(device: string, state: FileSystemState | undefined): void {
    if (states.get(device) === state) return;
    const others = [...states].filter(([name]) => name !== device);
    states = new Map(state === undefined ? others : [...others.slice(1 - maxDevices), [device, state]]);
  }

  const isIn = (device: string, ...wanted: FileSystemState[]): boolean =>
    wanted.some((state) => states.get(device) === state);

  return {
    takeMessage(message) {
      const unrepaired = mountedWithErrors.exec(message)?.[1];
      if (unrepaired !== undefined) {
        set(unrepaired, isIn(unrepaired, "damaged", "stopped") ? "damaged" : "inherited");
        if (mounting.size < maxDevices) mounting.add(unrepaired);
      }
      const [, device, verb] = mounted.exec(message) ?? [];
      if (device !== undefined && !mounting.delete(device) && verb !== "re-mounted") set(device, undefined);
    },
    takeFault({ kind, subject, reason }) {
      if (kind === "filesystem_error" && corruption.test(reason))
        set(subject, isIn(subject, "stopped", "aborted") ? "stopped" : "damaged");
      if (kind !== "read_only" || !/^(?:EXT4|XFS|Aborting)/.test(reason)) return;
      const hadError = isIn(subject, "damaged", "stopped") || reason.includes("Remounting");
      set(subject, hadError ? "stopped" : "aborted");
    },
    clear(device) {
      if (device === "all") states = new Map();
      else set(device, undefined);
    },
    get current() {
      return states;
    },
  };
}
