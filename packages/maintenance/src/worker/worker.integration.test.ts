import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { rebootHost } from "./reboot-host.ts";
import { hostRunning, written } from "./worker.test.kit.ts";
import { createHostActions, workerClient } from "./worker-client.ts";
import { connectSocket, startWorker, type WorkerOptions } from "./worker-connection.ts";
import { listenForAgent } from "./worker-listener.ts";

const never = new AbortController().signal;
const endless = "trap 'echo yes > stopped; exit' TERM; echo $PPID > worker; sleep 600 & wait";
const waitFor = (host: WorkerOptions, name: string): Promise<string> =>
  vi.waitUntil(() => written(host, name), 30_000);

it("reports progress, refuses to reboot during the test, and aborts with the caller's reason", async () => {
  const [host, abort, onProgress] = [hostRunning(endless), new AbortController(), vi.fn()];
  const result = createHostActions(host).validate(onProgress, abort.signal);
  await waitFor(host, "worker");
  await expect(rebootHost(host, { bootId: "first", onStart: () => {}, signal: never })).rejects.toThrow(
    "A validation is running",
  );
  abort.abort("Undrained.");
  expect(await result).toMatchObject({
    outcome: "could_not_test",
    summary: expect.stringContaining("Undrained."),
  });
  expect(onProgress.mock.calls).toEqual([[{ test: "site", completed: 0, total: 1 }]]);
  expect(written(host, "stopped")).toBe("yes");
});

it("stops the test and reports an error if the worker is killed", async () => {
  // The write fills the pipe, so it blocks until the worker has started the guard and reads the output.
  const host = hostRunning(`head -c 500000 /dev/zero; ${endless}`);
  const result = createHostActions(host).validate(() => {}, never);
  process.kill(Number(await waitFor(host, "worker")), "SIGKILL");
  await expect(result).rejects.toMatchObject({ code: "WORKER_FAILED" });
  await waitFor(host, "stopped");
});

it("stops the test if the agent's process group is killed", async () => {
  const host = hostRunning(endless);
  const script =
    "(await import(process.argv[1])).createHostActions(JSON.parse(process.argv[2])).validate(() => {})";
  const args = ["-e", script, join(import.meta.dirname, "worker-client.ts"), JSON.stringify(host)];
  const agent = spawn(process.execPath, args, { detached: true, stdio: "ignore" });
  await waitFor(host, "worker").finally(() => process.kill(-Number(agent.pid), "SIGKILL"));
  await waitFor(host, "stopped");
});

it("serves a private socket, and aborts the test when the listener stops", async () => {
  const [host, stop] = [hostRunning(endless), new AbortController()];
  onTestFinished(() => stop.abort());
  const path = join(host.hostRoot, "sock");
  const actions = workerClient(() =>
    connectSocket({ type: "socket", path, ifUnreachable: "Enable it.", ifFailed: "" }),
  );
  await expect(actions.inspect()).rejects.toMatchObject({
    code: "WORKER_UNAVAILABLE",
    nextStep: "Enable it.",
  });
  await listenForAgent(path, () => startWorker(host), stop.signal);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  const result = actions.validate(() => {}, never);
  await waitFor(host, "worker");
  stop.abort();
  expect(await result).toMatchObject({ outcome: "could_not_test" });
  expect(written(host, "stopped")).toBe("yes");
});

it("reports a blocked read as unknown, and leaves no worker behind", async () => {
  const host = hostRunning("", { "proc/7/stat": `7 (node) D 1 7 7${" 0".repeat(20)}` });
  execFileSync("mkfifo", [join(host.hostRoot, "proc/7/cmdline")]);
  const worker = spawn(process.execPath, [
    join(import.meta.dirname, "maintenance-worker.ts"),
    JSON.stringify(host),
  ]);
  onTestFinished(() => void worker.kill("SIGKILL"));
  const exited = once(worker, "exit");
  const actions = workerClient(async () => ({ input: worker.stdout, output: worker.stdin, ifFailed: "" }));
  expect(await actions.inspect()).toMatchObject({ hostsServer: null });
  await exited;
});
