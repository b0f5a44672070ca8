import { join } from "node:path";
import { CounterHistory, parseCount, readIfPossible } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { placeOf } from "../parts/ethernet.ts";

/** The link goes down and comes back up. */
const changesPerFlap = 2;

type CarrierWatch = (names: readonly string[], now: number, signal: AbortSignal) => Promise<Fault[]>;

/** Finds Ethernet ports that lose their link repeatedly over hours. The kernel log check finds faster flapping. */
export function createCarrierWatch(sysRoot: string): CarrierWatch {
  const root = join(sysRoot, "class/net");
  const history = new CounterHistory();
  let before: readonly string[] = [];
  return async (names, now, signal) => {
    // Moving a port into a container and back restarts its link.
    for (const name of before) if (!names.includes(name)) history.forget(name);
    before = names;
    const faults: Fault[] = [];
    for (const name of names) {
      const text = await readIfPossible(join(root, name, "carrier_changes"), signal);
      history.observe(name, parseCount(text?.trim()), now, changesPerFlap);
      const changes = history.recurring(name, "carrier changes", now);
      if (changes !== null && (await placeOf(root, name, signal)) !== null)
        faults.push(
          createFault("port_flapping", `port:${name}`, `The link on ${name} is flapping: ${changes}`),
        );
    }
    return faults;
  };
}
