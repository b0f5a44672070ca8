import {
  appendFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const fixtures = fileURLToPath(new URL("../../../packages/probes/fixtures/", import.meta.url));
const xids = {
  xid: "48, An uncorrectable double bit error (DBE) has been detected on GPU.",
  lost: "79, pid='<unknown>', name=<unknown>, GPU has fallen off the bus.",
};

type GpuState = "lost" | "wait";

export interface SimulatedDriver {
  /** For the agent. */
  readonly env: Readonly<Record<string, string>>;
  logKernel(message: string): void;
  /** Brings lost GPUs back, and clears the Xid faults as an operator does after a repair. */
  repair(): void;
  stop(): void;
}

/**
 * A real process gets a simulated GPU by creating `work/gpu.PID` in the directory, and an Xid 48 with `work/xid.PID`.
 * With `work/lost.PID`, its GPU falls off the bus. With `work/wait.PID`, it stays busy at low power, as in a collective.
 */
export function startDriver(
  directory: string,
  gpuCount: number,
  procRoot: string = "/proc",
): SimulatedDriver {
  const at = (name: string): string => join(directory, name);
  writeFileSync(at("kernel.log"), "");
  const logKernel = (message: string): void =>
    appendFileSync(at("kernel.log"), `${new Date().toISOString()} gpu-1 kernel: ${message}\n`);
  const pids: number[] = [];
  const states = new Map<number, GpuState>();
  function simulateDriver(): void {
    for (const name of readdirSync(at("work"))) {
      const [, kind, pid] = /^(gpu|xid|lost|wait)\.(\d+)$/.exec(name) ?? [];
      if (kind === undefined) continue;
      rmSync(at(`work/${name}`));
      if (kind === "gpu") pids.push(Number(pid));
      const gpu = pids.indexOf(Number(pid));
      if (kind === "lost" || kind === "wait") states.set(gpu, kind);
      if (kind === "lost" || kind === "xid")
        logKernel(`NVRM: Xid (PCI:0000:${busOf(gpu)}:00): ${xids[kind]}`);
    }
    writeFileSync(at("next.xml"), smiDocument(pids, states, gpuCount, procRoot));
    renameSync(at("next.xml"), at("smi.xml"));
  }
  simulateDriver();
  const driver = setInterval(simulateDriver, 500);
  const env = {
    RINGRIFT_KMSG: at("kernel.log"),
    RINGRIFT_NVIDIA_SMI: join(fixtures, "nvidia-smi-replayer.mjs"),
    NVIDIA_SMI_REPLAY_FILE: at("smi.xml"),
  };
  const repair = (): void => {
    states.clear();
    logKernel("ringrift: cleared all");
  };
  return { env, logKernel, repair, stop: () => clearInterval(driver) };
}

function busOf(gpu: number): string {
  return (gpu + 16).toString(16);
}

function smiDocument(
  pids: readonly number[],
  states: ReadonlyMap<number, GpuState>,
  gpuCount: number,
  procRoot: string,
): string {
  const capture = readFileSync(join(fixtures, "xml/h100-sxm5-v13.xml"), "utf8");
  const [card = ""] = /<gpu id[\s\S]*<\/gpu>/.exec(capture) ?? [];
  const cards = Array.from({ length: gpuCount }, (_, gpu) =>
    card
      .replaceAll("00000000:00:06.0", `00000000:${busOf(gpu).toUpperCase()}:00.0`)
      .replace(/GPU-[0-9a-f]{2}/, `GPU-${busOf(gpu)}`)
      .replace(/(?<=_power_draw>)7[\d.]+/g, (watts) => (states.get(gpu) === "wait" ? "120" : watts))
      .replace(/<process_info>[\s\S]*<\/process_info>/, (entry) =>
        existsSync(`${procRoot}/${pids[gpu]}`) ? entry.replace(/<pid>\d+/, `<pid>${pids[gpu]}`) : "",
      ),
  ).filter((_, gpu) => states.get(gpu) !== "lost");
  return capture
    .replace(card, cards.join("\n"))
    .replace(/<attached_gpus>\d+/, `<attached_gpus>${cards.length}`);
}
