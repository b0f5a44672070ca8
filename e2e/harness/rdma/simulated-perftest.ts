import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { IdleHost } from "../hosts/idle-host.ts";

const program = join(
  import.meta.dirname,
  "../../../packages/maintenance/src/validation/rdma/perftest.test.program.ts",
);

/** A device's share of the full bandwidth. At 0, the test hangs. */
type PortBehavior = Partial<Record<"in" | "out" | "loopback", number>> & { readonly error?: string };

export interface SimulatedPerftest {
  /** Replaces the behavior of all devices, by name. */
  set(devices: Readonly<Record<string, PortBehavior>>): void;
  started(): number;
  /** The processes that have not exited. */
  running(): readonly number[];
}

/**
 * Installs a simulated ib_write_bw on a simulated host, keeps its first `rails` ports, and writes its maintenance.yaml.
 *
 * @param tcpPort The first of `rails` free ports. Simulated hosts share the loopback interface.
 */
export function installPerftest(
  host: Pick<IdleHost, "hostRoot" | "write" | "configure">,
  tcpPort: number,
  { rails = 2, timeoutSeconds = 4 }: { readonly rails?: number; readonly timeoutSeconds?: number } = {},
): SimulatedPerftest {
  const { hostRoot } = host;
  for (let index = rails; index < 12; index += 1)
    rmSync(join(hostRoot, `sys/class/infiniband/mlx5_${index}`), { recursive: true });
  host.write(
    "usr/bin/ib_write_bw",
    `#!/bin/sh\nexec '${process.execPath}' '${program}' '${hostRoot}' "$@"\n`,
  );
  host.configure({ rdma: { interface: "lo", tcpPort, timeoutSeconds } });
  const log = join(hostRoot, "perftest.log");
  const pids = (): readonly number[] =>
    existsSync(log) ? (readFileSync(log, "utf8").match(/^\d+/gm) ?? []).map(Number) : [];
  return {
    set: (devices) => host.write("perftest.json", JSON.stringify(devices)),
    started: () => pids().length,
    running: () => pids().filter((pid) => existsSync(`/proc/${pid}/exe`)),
  };
}
