// core: pure
import type { PortMeasurement } from "@ringrift/protocol/internal";
import { resultText, textLines } from "../core/result-text.ts";
import type { ToolOutput } from "../core/verdict.ts";

/** Every version means MiB by MB. */
const bytesPerUnit: Readonly<Record<string, number>> = { Gb: 1e9 / 8, MB: 2 ** 20, MiB: 2 ** 20 };

/** Reads the table of ib_write_bw, because some versions write invalid JSON. */
export function parsePerftest({ code, stdout, stderr }: ToolOutput): PortMeasurement {
  const unit = /BW average\[(Gb|MB|MiB)\/sec\]/.exec(stdout)?.[1] ?? "";
  const rows = [...stdout.matchAll(/^ *\d+[ \t]+(\d+)[ \t]+\S+[ \t]+(\d{1,9}(?:\.\d+)?)[ \t]+\S/gm)];
  const [, iterations, average] = rows.at(-1) ?? [];
  const bytesPerSecond = Math.round(Number(average) * (bytesPerUnit[unit] ?? Number.NaN));
  // With an unstable clock, a working link has iterations but no bandwidth.
  if (bytesPerSecond > 0 || (bytesPerSecond === 0 && iterations === "0")) return { bytesPerSecond };
  // The adapter gave up on a write. All other errors precede the transfer, and say nothing about the link.
  if (/Completion with error/.test(stderr + stdout)) return { bytesPerSecond: 0 };
  const reason = textLines(stderr).slice(0, 2).join(" ") || (textLines(stdout).at(-1) ?? "no output");
  return {
    problem: resultText(`ib_write_bw ${code === null ? "was killed" : `exited with ${code}`}: ${reason}`),
  };
}

export function wasRefused({ stdout, stderr }: ToolOutput): boolean {
  return /Couldn't connect to /.test(stderr + stdout);
}

/** @param table The contents of /proc/net/tcp. */
export function hasConnectionTo(table: string, tcpPort: number): boolean {
  const port = tcpPort.toString(16).toUpperCase().padStart(4, "0");
  return table.includes(`:${port} 01 `);
}
