import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { hostWith } from "../../bundle/bundle.test.kit.ts";

export interface Adapter {
  readonly name: string;
  /** From the root port down. */
  readonly pci?: string;
  readonly model?: string;
  readonly layer?: string;
  readonly rate?: number;
  readonly state?: string;
  readonly files?: Readonly<Record<string, string>>;
}

const program = join(import.meta.dirname, "perftest.test.program.ts");
export const simulatedPerftest = {
  "usr/bin/ib_write_bw": `exec '${process.execPath}' '${program}' "$root" "$@"`,
};

export function addAdapters(hostRoot: string, adapters: readonly Adapter[]): void {
  for (const [index, adapter] of adapters.entries()) {
    const {
      name,
      pci = `0000:a${index}:00.0`,
      model = "MT4129",
      layer = "InfiniBand",
      rate = 400,
      state = "4: ACTIVE",
    } = adapter;
    const device = join(hostRoot, "sys/class/infiniband", name);
    link(join(hostRoot, "sys/devices", pci), join(device, "device"));
    const port = {
      "ports/1/link_layer": layer,
      "ports/1/rate": `${rate} Gb/sec (4X NDR)`,
      "ports/1/state": state,
    };
    for (const [path, text] of Object.entries({ hca_type: model, ...port, ...adapter.files })) {
      mkdirSync(dirname(join(device, path)), { recursive: true });
      writeFileSync(join(device, path), `${text}\n`);
    }
  }
}

export function link(target: string, path: string): void {
  for (const directory of [target, dirname(path)]) mkdirSync(directory, { recursive: true });
  symlinkSync(target, path);
}

export function rdmaHost(adapters: readonly Adapter[], files: Readonly<Record<string, string>> = {}): string {
  const { hostRoot } = hostWith(files);
  addAdapters(hostRoot, adapters);
  return hostRoot;
}

/** The arguments of each simulated test, and whether its process is still running. */
export function perftestCalls(
  hostRoot: string,
): readonly { readonly args: string; readonly isRunning: boolean }[] {
  const log = join(hostRoot, "perftest.log");
  const lines = existsSync(log) ? [...readFileSync(log, "utf8").matchAll(/^(\d+) (.*)$/gm)] : [];
  return lines.map(([, pid, args = ""]) => ({ args, isRunning: existsSync(`/proc/${pid}/exe`) }));
}
