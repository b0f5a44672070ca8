import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { rebootHost } from "./reboot-host.ts";
import { hostRunning, written } from "./worker.test.kit.ts";

const request = { bootId: "first", onStart: () => {}, signal: new AbortController().signal };
const record = 'echo "$1" >> calls';
const jobStep = {
  "proc/7/stat": "7 (slurmstepd) S 1 7 7 0 -1 0 1 0 0 0 1 1 0 0 20 0 1 0 100 99999 100",
  "proc/7/cmdline": "slurmstepd: [42.0]",
};

it("runs the command once, without a shell, even if the agent then disconnects", async () => {
  const [host, agent] = [hostRunning(record), new AbortController()];
  await rebootHost(host, { ...request, signal: agent.signal, onStart: () => agent.abort() });
  expect(agent.signal.aborted).toBe(true);
  expect(written(host, "calls")).toBe("a; b");
});

it.each([
  ["has rebooted since", { "proc/sys/kernel/random/boot_id": "second" }, {}],
  ["hosts a RingRift server", { "var/lib/ringrift/health-server/a": "" }, {}],
  ["Slurm job 42", jobStep, {}],
  ["No reboot command", { "etc/ringrift/maintenance.yaml": "" }, {}],
  ["was not found", { "etc/ringrift/maintenance.yaml": "rebootCommand: [/no/such/program]" }, {}],
  ["canceled", {}, { signal: AbortSignal.abort() }],
])("refuses with the reason: %s", async (reason, files, changes) => {
  const [host, onStart] = [hostRunning(record, files), vi.fn()];
  await expect(rebootHost(host, { ...request, onStart, ...changes })).rejects.toThrow(reason);
  expect(onStart).not.toHaveBeenCalled();
  expect(written(host, "calls")).toBe("");
});

it.each(["kill -TERM $$", "exit 143"])(
  "accepts a command that the shutdown terminates: %s",
  async (script) => {
    await expect(rebootHost(hostRunning(script), request)).resolves.toBeUndefined();
  },
);

it.each([
  ["echo inhibited >&2; exit 1", "exited with code 1 (inhibited)", 60_000],
  ["kill -KILL $$", "SIGKILL", 60_000],
  ["sleep 600", "did not exit within 0.05 s", 50],
])("reports the failure of: %s", async (script, problem, timeoutMs) => {
  await expect(rebootHost(hostRunning(script), { ...request, timeoutMs })).rejects.toThrow(problem);
});

it("refuses if the boot ID is unreadable", async () => {
  const host = hostRunning(record);
  rmSync(join(host.hostRoot, "proc/sys"), { recursive: true });
  await expect(rebootHost(host, request)).rejects.toMatchObject({ code: "REBOOT_REFUSED" });
  expect(written(host, "calls")).toBe("");
});

it.each([
  ["a job", jobStep],
  ["a server that cannot be ruled out", { "var/lib/ringrift": "" }],
])("leaves the reboot for a retry if it finds %s", async (_, files) => {
  const host = hostRunning(record, files);
  await expect(rebootHost(host, request)).rejects.toMatchObject({ code: "NODE_BUSY" });
  expect(written(host, "calls")).toBe("");
});
