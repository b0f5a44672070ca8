import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { completeReceiver } from "@ringrift/notify";
import { Reloads } from "@ringrift/program/internal";
import type { Fault } from "@ringrift/protocol";
import { loadRulesFile } from "@ringrift/rules/internal";
import { expect, it, onTestFinished } from "vitest";

async function faultOf(
  text: string,
  load: (path: string) => unknown = (path) => loadRulesFile(path, completeReceiver),
): Promise<Fault | undefined> {
  const directory = mkdtempSync(join(tmpdir(), "reload-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "file.yaml");
  writeFileSync(path, text);
  const faults: Fault[] = [];
  const part = { name: "settings", files: [path], reload: () => load(path) };
  await expect(new Reloads([part], [], (all) => faults.push(...all)).reloadAll()).rejects.toThrow();
  return faults[0];
}

it("names the line, the key and the accepted values", async () => {
  const fault = await faultOf("faults:\n  gpu_lost: { recovery: repiar }\nrequeue: x\n");
  expect(fault?.evidence).toMatch(
    /file\.yaml:2:\d+: faults\.gpu_lost\.recovery is \[redacted\]; expected advise, drain or repair\. The log lists 1 more\./,
  );
});

it.each([
  "faults:\n  gpu_lost: https://hooks.example.org/hunter",
  "faults:\n  gpu_lost: hunter",
  'faults:\n  gpu_lost: "a\\" hunter\\n hunter"',
  "receivers:\n  https://hooks.example.org/hunter: slack",
  "receivers:\n  0123hunter0123456789abcdef012345: { type: x }",
  "receivers:\n  mail: { type: email, target: smtp://user:a,hunter@mail.example.org }",
  "receivers:\n  night: { type: 0123hunter0123456789abcdef012345, target: hunter }",
  "receivers:\n  night: { type: pagerduty, severity: hunter }",
  "receivers:\n  night: { type: pagerduty, target: *hunter }",
  "receivers:\n  night: |hunter",
  "receivers:\n  slack: hunter",
  "receivers:\n  slack: { target: 'https://hooks.example.org/a', timeZone: xQ7hunter }",
  "receivers:\n  slack: { target: 'https://hooks.example.org/a', quiet: 'smtp://me:hunter@mail' }",
  "rules:\n  slack: https://hooks.example.org/hunter",
  "rules:\n  night: hunter",
])("keeps the secret in %j out of the alert", async (text) => {
  const fault = await faultOf(text);
  expect(fault?.kind).toBe("reload_rejected");
  expect(JSON.stringify(fault)).not.toContain("hunter");
});
