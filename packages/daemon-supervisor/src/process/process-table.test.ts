import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";
import { markerVariable, ProcessTable } from "./process-table.ts";

it("knows the run of a process also in the middle of an exec, when its environment reads as empty", async () => {
  // On a busy machine, only a child that sleeps is sure to outlive a read.
  const storm =
    "while :; do env env env sleep 0.05 & for n in 1 2 3 4 5 6 7 8; do env env true; done; wait; done";
  const env = { PATH: process.env.PATH, [markerVariable]: "test:storm" };
  const child = spawn("/bin/sh", ["-c", storm], { detached: true, env, stdio: "ignore" });
  await once(child, "spawn");
  const table = new ProcessTable();
  const wrong = [];
  let seen = 0;
  for (let reads = 0; reads < 200; reads += 1) {
    const { entries } = await table.read();
    const ours = entries.filter(({ session, isBare }) => session === child.pid && !isBare);
    seen += ours.length;
    wrong.push(...ours.filter(({ marker }) => marker !== "test:storm"));
  }
  process.kill(-(child.pid ?? 0), "SIGKILL");
  expect(seen).toBeGreaterThan(200);
  expect(wrong).toEqual([]);
});

it("knows one without any environment from one that has none yet", async () => {
  const child = spawn("sleep", ["1000"], { env: {}, stdio: "ignore" });
  await once(child, "spawn");
  const { entries } = await new ProcessTable().read();
  child.kill("SIGKILL");
  expect(entries.find(({ pid }) => pid === child.pid)).toMatchObject({ marker: "", isBare: true });
});
