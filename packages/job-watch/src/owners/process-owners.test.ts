import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { shareJobQueries } from "@ringrift/scheduler/internal/job-ends";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { createProcessOwners } from "./process-owners.ts";

const { signal } = new AbortController();
let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "ringrift-owners-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const roots = (procRoot = folder) => ({ procRoot, etcRoot: "/etc", podLogsRoot: join(folder, "pods") });

/** A process of a copied /proc. */
function write(
  pid: number,
  fields: { readonly cgroup: string; readonly started?: number; readonly letter?: string },
) {
  const { cgroup, started = 5, letter = "S" } = fields;
  const at = join(folder, String(pid));
  mkdirSync(at, { recursive: true });
  writeFileSync(join(at, "stat"), `${pid} (python3) ${letter} ${"1 ".repeat(18)}${started} 0\n`);
  writeFileSync(join(at, "status"), "Uid:\t0\t0\t0\t0\nNSpid:\t5\n");
  writeFileSync(join(at, "cgroup"), `0::${cgroup}\n`);
  writeFileSync(join(at, "cmdline"), "python3\0train.py\0");
}

describe("the owners of processes", () => {
  it("are found for a real process, by its environment or its user", async () => {
    writeFileSync(join(folder, "squeue"), `#!/bin/sh\necho 88121 ${userInfo().uid} R 88121`, { mode: 0o755 });
    vi.stubEnv("PATH", `${folder}:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const env = { SLURM_JOB_ID: "88121", SLURM_JOB_NAME: "a=b" };
    const child = spawn("/bin/sleep", ["60"], { env });
    await once(child, "spawn");
    const { pid = 0 } = child;
    const look = () => createProcessOwners(roots("/proc")).read(new Set([pid, process.pid]), signal);
    try {
      // Right after its start the kernel shows no environment yet, and on a busy machine the reader gives up.
      let found = await look();
      for (let tries = 0; tries < 20 && found.get(pid)?.owner.kind !== "slurm"; tries += 1)
        found = await look();
      expect(found.get(pid)).toMatchObject({
        command: "sleep",
        owner: { kind: "slurm", id: "88121", name: "a=b" },
      });
      expect(found.get(process.pid)?.owner.user).toBe(userInfo().username);
    } finally {
      child.kill("SIGKILL");
    }
  });

  it.each([
    ["Docker's", "/system.slice", ["container", "user", "user"]],
    [
      "a rootless",
      "/user.slice/user-1000.slice/user@1000.service/user.slice",
      ["container", "container", "user"],
    ],
  ])("do not join %s container by naming a cgroup after it", async (_, parent, kinds) => {
    const scope = `docker-${"a".repeat(64)}.scope`;
    const ofUser = (uid: number): string => `/user.slice/user-${uid}.slice/user@${uid}.service/app.slice`;
    for (const [pid, path] of [parent, ofUser(1000), ofUser(1001)].entries())
      write(pid + 1, { cgroup: `${path}/${scope}`, started: pid + 1 });
    const found = await createProcessOwners(roots()).read(new Set([3, 2, 1]), signal);
    expect([1, 2, 3].map((pid) => found.get(pid)?.owner.kind)).toEqual(kinds);
  });

  it("are read once while the process runs, and anew for another one with its number", async () => {
    const owners = createProcessOwners(roots());
    const idOf = async () => (await owners.read(new Set([7]), signal)).get(7)?.owner.id;
    write(7, { cgroup: "/slurm/job_1" });
    expect(await idOf()).toBe("1");
    write(7, { cgroup: "/slurm/job_2" });
    expect(await idOf()).toBe("1");
    write(7, { cgroup: "/slurm/job_2", started: 6 });
    expect(await idOf()).toBe("2");
  });

  it("are found by the Slurm step that started them, where Slurm makes no cgroups", async () => {
    const parent = (pid: number, name: string, of: number) => {
      write(pid, { cgroup: "/system.slice/slurmd.service" });
      writeFileSync(join(folder, `${pid}/status`), `Name:\t${name}\nPPid:\t${of}\nUid:\t0\t0\t0\t0\n`);
    };
    parent(5, "slurmstepd", 1);
    writeFileSync(join(folder, "5/cmdline"), "slurmstepd: [614.0]\0");
    parent(6, "bash", 5);
    parent(7, "python3", 6);
    const owners = createProcessOwners(roots());
    expect((await owners.read(new Set([7]), signal)).get(7)?.owner).toMatchObject({
      kind: "slurm",
      id: "614",
    });
  });

  it("do not join another user's job by its variable, or by a parent named like its step", async () => {
    write(5, { cgroup: "/slurm/job_614" });
    for (const [pid, name] of [
      [6, "slurmstepd"],
      [7, "python3"],
    ] as const) {
      write(pid, { cgroup: "/", started: 1 });
      writeFileSync(join(folder, `${pid}/status`), `Name:\t${name}\nPPid:\t${pid - 1}\nUid:\t70001\t70001\n`);
    }
    writeFileSync(join(folder, "6/cmdline"), "slurmstepd: [614.0]\0");
    writeFileSync(join(folder, "7/environ"), "SLURM_JOB_ID=614");
    const found = await createProcessOwners(roots()).read(new Set([7, 5]), signal);
    expect(found.get(7)?.owner).toEqual({ kind: "user", id: "70001", name: "", user: "70001" });
  });

  it("do not join a job that runs elsewhere, also for an agent in a container", async () => {
    shareJobQueries(async ({ job }) => (job === "615" ? ["70002", "R", job] : ["70001", "R", job]));
    onTestFinished(() => shareJobQueries(undefined));
    for (const pid of [615, 616]) {
      write(pid, { cgroup: "/" });
      writeFileSync(join(folder, `${pid}/status`), "Uid:\t70001\t70001\n");
      writeFileSync(join(folder, `${pid}/environ`), `SLURM_JOB_ID=${pid}`);
    }
    const owners = createProcessOwners(roots());
    const kinds = async (): Promise<string[]> =>
      Array.from((await owners.read(new Set([615, 616]), signal)).values(), ({ owner }) => owner.kind);
    await expect.poll(kinds).toEqual(["user", "slurm"]);
  });

  it("have the user names of the host, also for an agent in a container", async () => {
    const passwd = (path: string, name: string) => {
      mkdirSync(join(folder, path), { recursive: true });
      writeFileSync(join(folder, path, "passwd"), `${name}:x:0:\n`);
    };
    const userOf = async () => {
      const owners = createProcessOwners({ ...roots(), etcRoot: join(folder, "etc") });
      return (await owners.read(new Set([7]), signal)).get(7)?.owner.user;
    };
    write(7, { cgroup: "/" });
    write(1, { cgroup: "/init.scope" });
    passwd("etc", "of-the-image");
    expect(await userOf()).toBe("of-the-image");
    // On the host's cgroups, then with cgroups of its own.
    mkdirSync(join(folder, "self"));
    writeFileSync(join(folder, "self/cgroup"), `0::/docker/${"a".repeat(64)}\n`);
    expect(await userOf()).toBe("root");
    passwd("1/root/etc", "of-the-host");
    expect(await userOf()).toBe("of-the-host");
    writeFileSync(join(folder, "self/cgroup"), "0::/\n");
    write(1, { cgroup: "/../../init.scope" });
    expect(await userOf()).toBe("of-the-host");
  });

  it("leave out a process that has ended, is not collected yet, or is not visible", async () => {
    write(7, { cgroup: "/", letter: "Z" });
    expect(await createProcessOwners(roots()).read(new Set([7, 8]), signal)).toEqual(new Map());
  });
});

it("knows the owners of all processes where each answers, but all together take more than a second", async () => {
  const pids = [7, 8, 9];
  const answering = pids.map(async (pid, place) => {
    write(pid, { cgroup: "/" });
    const pipe = join(folder, `${pid}/environ`);
    execFileSync("mkfifo", [pipe]);
    const bothEnds = openSync(pipe, "r+");
    await sleep(500 * (place + 1));
    writeSync(bothEnds, `SLURM_JOB_ID=${pid}`);
    return bothEnds;
  });
  const owners = await createProcessOwners(roots()).read(new Set(pids), signal);
  (await Promise.all(answering)).forEach(closeSync);
  expect([...owners.values()].map(({ owner }) => owner.id)).toEqual(["7", "8", "9"]);
});

describe("a process that hangs", () => {
  it("has an unknown owner until it goes on, takes no other's owner away and holds up nobody for long", async () => {
    const owners = createProcessOwners(roots());
    const kindsOf = async (...pids: readonly number[]) =>
      [...(await owners.read(new Set(pids), signal)).values()].map(({ owner }) => owner.kind);
    write(7, { cgroup: "/" });
    write(8, { cgroup: "/" });
    write(9, { cgroup: "/slurm/job_1" });
    writeFileSync(join(folder, "7/environ"), "SLURM_JOB_ID=1");
    // Nobody writes into it, so that a read waits for ever.
    const pipe = join(folder, "8/environ");
    execFileSync("mkfifo", [pipe]);
    const bothEnds = openSync(pipe, "r+");
    expect(await kindsOf(7, 8, 9)).toEqual(["slurm", "unknown", "slurm"]);
    expect(await kindsOf(7, 8, 9)).toEqual(["slurm", "unknown", "slurm"]);
    writeSync(bothEnds, "the read that nobody waits for any more ends");
    rmSync(pipe);
    writeFileSync(pipe, "SLURM_JOB_ID=2");
    await expect.poll(() => kindsOf(8)).toEqual(["slurm"]);
    closeSync(bothEnds);
  });
});
