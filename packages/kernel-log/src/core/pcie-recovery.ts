import type { HostFault } from "./host-fault.ts";
import { afterPcieError } from "./host-rules/pcie.ts";

/** The kernel tries to recover a PCIe device at once. */
const recoverySeconds = 60;
const maxWaiting = 64;

interface Waiting {
  readonly fault: HostFault;
  /** The port that reported it; undefined where only the device or the firmware did. */
  readonly port: string | undefined;
  readonly at: number;
}

/** Gives the later lines about a PCIe error to the device that had it. Several ports can recover at once. */
export interface PcieRecovery {
  /** Takes an error that was not corrected. */
  begin(fault: HostFault, at: number): void;
  /** The errors of which this message says more, as they are now. */
  after(message: string, at: number): readonly HostFault[];
}

const writerOf = (message: string): string | undefined =>
  /^\S+ ([0-9a-f]{4,8}:[0-9a-f]{2}:[0-9a-f]{2}\.\d)/.exec(message)?.[1];
const busOf = (address: string): string => address.slice(0, address.lastIndexOf(":"));

/** False where the addresses show that a device is not behind a port: it would have a higher bus of its domain. */
export function mayBeBehind(device: string, port: string): boolean {
  return device.split(":")[0] === port.split(":")[0] && busOf(device) > busOf(port);
}

export function createPcieRecovery(): PcieRecovery {
  let waiting: readonly Waiting[] = [];

  function meantBy(writer: string): readonly Waiting[] {
    const own = waiting.filter(({ fault, port }) => port === writer || fault.subject === writer);
    // The port of a switch recovers what the root port above it has reported.
    const below = waiting.filter(
      ({ fault, port }) =>
        mayBeBehind(fault.subject, writer) && (port === undefined || mayBeBehind(writer, port)),
    );
    const buses = (own.length > 0 ? own : below).map(({ fault }) => busOf(fault.subject)).sort();
    // All functions of a device recover together.
    const bus = own.length > 0 ? buses.at(-1) : buses[0];
    return [...new Set([...own, ...below.filter(({ fault }) => busOf(fault.subject) === bus)])];
  }

  return {
    begin: (fault, at) => {
      if (fault.reason.includes(" recovery ")) return;
      const writer = writerOf(fault.reason);
      const known = waiting.find((error) => error.fault.key === fault.key);
      const port = writer === fault.subject ? known?.port : writer;
      waiting = [...waiting.filter((error) => error !== known), { fault, port, at }].slice(-maxWaiting);
    },
    after: (message, at) => {
      if (waiting.length === 0) return [];
      waiting = waiting.filter((error) => at - error.at <= recoverySeconds);
      const [words, writer] = [afterPcieError(message), writerOf(message)];
      if (words === null || writer === undefined) return [];
      const meant = meantBy(writer);
      const told = meant.map((error) => ({ ...error, fault: { ...error.fault, ...words } }));
      const others = waiting.filter((error) => !meant.includes(error));
      waiting = message.includes(" recovery ") ? others : [...others, ...told];
      return told.map(({ fault }) => fault);
    },
  };
}
