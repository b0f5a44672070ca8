import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadDaemonsFile } from "@ringrift/daemon-supervisor";
import { checkCustomChecks } from "@ringrift/probes/internal";
import { Reloads } from "@ringrift/program/internal";
import type { Fault } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";

async function faultOf(text: string, load: (path: string) => unknown): Promise<Fault | undefined> {
  const directory = mkdtempSync(join(tmpdir(), "reload-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "file.yaml");
  writeFileSync(path, text);
  const faults: Fault[] = [];
  const part = { name: "settings", files: [path], reload: () => load(path) };
  await expect(new Reloads([part], [], (all) => faults.push(...all)).reloadAll()).rejects.toThrow();
  return faults[0];
}

const loadChecks = (checksFile: string): void => checkCustomChecks({ checksFile, checksDir: null });

it.each([
  ["daemons:\n  - name: sync\n    command: [sync, hunter]\n    env: hunter", loadDaemonsFile],
  ["daemons:\n  - name: sync\n    command: [sync]\n    env: [TOKEN=hunter]", loadDaemonsFile],
  ["daemons:\n  - name: sync\n    command: [sync]\n    TOKEN=hunter: 1", loadDaemonsFile],
  ["daemons:\n  - name: sync\n    command: [sync]\n    critical: hunter", loadDaemonsFile],
  ["checks:\n  - name: api\n    command: [curl, hunter]\n    interval: hunter", loadChecks],
  ["checks:\n  - { name: api, command: { password: hunter } }", loadChecks],
])("keeps the secret in %j out of the alert", async (text, load) => {
  const fault = await faultOf(text, load);
  expect(fault?.evidence).toMatch(/file\.yaml:/);
  expect(JSON.stringify(fault)).not.toContain("hunter");
});
