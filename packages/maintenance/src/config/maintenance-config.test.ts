import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { loadMaintenanceConfig } from "./maintenance-config.ts";

function hostWith(text: string | null): { hostRoot: string; maintenanceFile: null; file: string } {
  const hostRoot = mkdtempSync(join(tmpdir(), "maintenance-"));
  onTestFinished(() => rmSync(hostRoot, { recursive: true }));
  const file = join(hostRoot, "etc/ringrift/maintenance.yaml");
  mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
  if (text !== null) writeFileSync(file, text, { mode: 0o644 });
  return { hostRoot, maintenanceFile: null, file };
}

it.each([null, "", "dcgm:\n  # level: 3\ntests:\n"])(
  "enables both vendor tests and no reboot command for %j",
  (text) => {
    expect(loadMaintenanceConfig(hostWith(text))).toMatchObject({
      dcgm: { enabled: true, level: 2 },
      nccl: { enabled: true },
      tests: [],
      rebootCommand: null,
    });
  },
);

it("reads durations, and keeps arguments and variables as typed", () => {
  const text =
    "nccl: { enabled: no, timeoutSeconds: 2m, args: [-n, 010], env: { A: 1.10 } }\nrebootCommand: [true]";
  expect(loadMaintenanceConfig(hostWith(text))).toMatchObject({
    nccl: { enabled: false, timeoutSeconds: 120, args: ["-n", "010"], env: { A: "1.10" } },
    rebootCommand: ["true"],
  });
});

it("accepts the manual's example", () => {
  const page = readFileSync(
    new URL("../../../../docs/operators/node-validation.md", import.meta.url),
    "utf8",
  );
  expect(loadMaintenanceConfig(hostWith(/```yaml\n(dcgm:[^`]+)/.exec(page)?.[1] ?? "")).tests).toHaveLength(
    1,
  );
});

it.each([
  ["dcgm:\n  level: 5", "line 2: dcgm.level: expected 1, 2, 3 or 4"],
  ["dcgm:\n  level: 1\n  timeout: 5", 'line 3: dcgm: Unrecognized key: "timeout"'],
  ["nccl: false", "enabled: false"],
  ["nccl: { path: build/all_reduce_perf }", "absolute path"],
  ["rebootCommand: systemctl reboot", "expected a list, such as [systemctl, reboot]"],
  ["rebootCommand: [systemctl reboot]", "without arguments"],
  ["rebootCommand: []", "program name"],
  ["tests: [{ name: dcgm, command: [a] }]", "already in use"],
  ["dcgm: [", "line 1"],
])("rejects %j", (text, message) => {
  expect(() => loadMaintenanceConfig(hostWith(text))).toThrow(message);
});

it("does not fall back to the defaults if a configured file is missing", () => {
  const host = hostWith(null);
  expect(() => loadMaintenanceConfig({ ...host, maintenanceFile: host.file })).toThrow("Failed to read");
});

it.runIf(process.getuid?.() === 0).each<[string, (file: string) => void]>([
  ["another owner", (file) => chownSync(file, 1000, 0)],
  ["group write permission", (file) => chmodSync(file, 0o664)],
  ["a writable directory", (file) => chmodSync(dirname(file), 0o777)],
])("as root, refuses a file with %s, even through a symlink", (_, change) => {
  const [host, link] = [hostWith(""), hostWith(null).file];
  change(host.file);
  symlinkSync(host.file, link);
  for (const maintenanceFile of [null, link])
    expect(() => loadMaintenanceConfig({ ...host, maintenanceFile })).toThrow("Refused");
});
