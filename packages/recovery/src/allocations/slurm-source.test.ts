import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createSlurmSource } from "./slurm-source.ts";

it("Slurm without a configuration is not connected, unless it has responded before", async () => {
  const path = mkdtempSync(join(tmpdir(), "ringrift-slurm-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const source = createSlurmSource({ PATH: path });
  const query = (script: string): Promise<unknown> => {
    writeFileSync(join(path, "scontrol"), `#!/bin/sh\n${script}`, { mode: 0o755 });
    return source();
  };
  const unconfigured = "echo no configuration source >&2; exit 1";
  expect(await query(unconfigured)).toEqual({ isConnected: false, problem: null });
  await expect(query("echo hello")).rejects.toThrow("unrecognized output");
  expect(await query("echo No nodes in the system")).toEqual({ isConnected: true, nodes: new Map() });
  await expect(query(unconfigured)).rejects.toThrow("configuration source");
});
