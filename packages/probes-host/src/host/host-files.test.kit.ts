import { dirname } from "node:path";
import { createHostParts, type HostParts, type ProbeOutcome, runProbe } from "@ringrift/probe-kit";
import { type HostFolder, hostFolder } from "@ringrift/probe-kit/test-kit";
import type { Fault } from "@ringrift/protocol";
import { createHostProbes } from "../host-probes.ts";

interface Agent {
  readonly parts: HostParts;
  run(check: string): Promise<ProbeOutcome>;
  /** The faults of a check, each as "severity: summary". */
  find(check: string): Promise<string[]>;
}

export interface WatchedHost extends HostFolder {
  readonly root: string;
  readonly clock: { now: number };
  /** Puts a card on the PCI bus. `id` is `CLASS VENDOR:DEVICE`; `folders` are those that its driver has made. */
  card(address: string, id: string, driver?: string | null, ...folders: string[]): void;
  /** An agent that starts now, with what those before it have saved. */
  start(): Agent;
}

export function told(faults: readonly Fault[]): string[] {
  return faults.map(({ severity, summary }) => `${severity}: ${summary}`);
}

/** A host of files that has run for a day, with 64 GiB of memory and nothing else. */
export function watchedHost(): WatchedHost {
  const folder = hostFolder();
  const root = dirname(folder.procRoot);
  const clock = { now: 1000 };
  const nowSeconds = (): number => clock.now;
  folder.write({
    "proc/uptime": "86400.00 9.00",
    "proc/meminfo": "MemTotal: 67108864 kB",
    "proc/self/mountinfo": "20 1 8:1 / / rw - ext4 /dev/sda1 rw",
  });
  return {
    ...folder,
    root,
    clock,
    card(address, id, driver = null, ...folders) {
      const path = `sys/bus/pci/devices/${address}`;
      const [pciClass, vendor, device] = id.split(/[ :]/).map((digits) => `0x${digits}`);
      folder.write({
        [`${path}/class`]: `${pciClass}`,
        [`${path}/vendor`]: `${vendor}`,
        [`${path}/device`]: `${device}`,
      });
      if (driver !== null) folder.link(`${path}/driver`, `../../drivers/${driver}`);
      for (const name of folders) folder.write({ [`${path}/${name}/uevent`]: "" });
    },
    start() {
      const parts = createHostParts(folder.partsFile());
      const probes = createHostProbes({
        expectedGpus: null,
        hostRoot: root,
        parts,
        nowSeconds,
      });
      const run = (check: string): Promise<ProbeOutcome> => {
        const probe = probes.find(({ name }) => name === check);
        if (probe === undefined) throw new Error(`No check matches ${check}.`);
        return runProbe(probe, nowSeconds);
      };
      return { parts, run, find: async (check) => told((await run(check)).faults) };
    },
  };
}
