import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { runProbe } from "@ringrift/probe-kit";
import { listPids, processEntry, startCheck } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { networkMountsCheck } from "./network-mounts-probe.ts";

const folder = (): string => {
  const path = mkdtempSync(join(tmpdir(), "network-mounts-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
};

/** A host with files in place of mounts, and a program in place of `stat` that notes what it is asked and never answers for paths with "hung". */
function host(paths: readonly string[]) {
  const root = folder();
  const program = join(root, "stat");
  writeFileSync(
    program,
    `#!/bin/bash\necho "\${@: -1}" >> ${root}/asked\ncase "\${@: -1}" in *hung*) exec sleep 100;; *) echo 1000 500 4096 0 0;; esac\n`,
    { mode: 0o755 },
  );
  mkdirSync(join(root, "proc/self"), { recursive: true });
  const lines = paths.map(
    (path, id) => `${id} 1 0:${id + 40} / ${path} rw - nfs4 ${path.split("/")[1]}:/x rw`,
  );
  writeFileSync(join(root, "proc/self/mountinfo"), lines.join("\n"));
  const state = { now: 1000 };
  const probe = startCheck(networkMountsCheck, {
    procRoot: join(root, "proc"),
    hostRoot: "/",
    nowSeconds: () => state.now,
    timeoutScale: 300 / 8000,
    program,
  });
  const asked = (): string[] => readFileSync(join(root, "asked"), "utf8").trim().split("\n");
  return { state, asked, run: () => runProbe(probe, () => state.now) };
}

describe("the check of network file systems", () => {
  it("asks no more than two of a server that hangs, and all of the others", async () => {
    const hung = Array.from({ length: 6 }, (_, id) => `/nas1/hung${id}`);
    const { run, state, asked } = host([...hung, "/nas2/home", "/nas3/sets"]);
    const first = await run();
    expect(first).toMatchObject({ lookAgainSeconds: 15, report: { state: "unknown" } });
    expect(asked().filter((path) => path.startsWith("/nas1"))).toHaveLength(2);
    expect(asked()).toEqual(expect.arrayContaining(["/nas2/home", "/nas3/sets"]));
    state.now += 46;
    expect((await run()).faults).toMatchObject([
      { kind: "network_mount_down", summary: "6 file systems on nas1 have not responded for 46 s" },
    ]);
  });

  it("asks one file system of each server by turns, and each at least every five minutes", async () => {
    const paths = Array.from({ length: 20 }, (_, id) => `/nas1/x${id}`);
    const { run, state, asked } = host([...paths, "/nas2/home"]);
    await run();
    expect(asked()).toHaveLength(17);
    state.now += 60;
    expect((await run()).report.reason).toBe("21 network file systems responding");
    expect(new Set(asked()).size).toBe(21);
    const count = asked().length;
    state.now += 60;
    await run();
    expect(asked().slice(count)).toEqual([expect.stringMatching(/^\/nas1/), "/nas2/home"]);
    state.now += 240;
    await run();
    expect(asked().length).toBeGreaterThan(count + 16);
  });
});

describe("an agent in a container", () => {
  it("asks below the folder of its host, and says which mounts it does not see there", async () => {
    const root = folder();
    const line = (device: string, path: string, source: string) =>
      `90 1 ${device} / ${path} rw - nfs4 ${source} rw\n`;
    for (const process of ["1", "self"]) mkdirSync(join(root, "proc", process), { recursive: true });
    writeFileSync(
      join(root, "proc/1/mountinfo"),
      line("0:40", "/early", "nas1:/a") +
        line("0:41", "/late", "nas1:/b") +
        line("0:42", "/var/lib/kubelet/pods/1/x", "nas1:/c"),
    );
    writeFileSync(join(root, "proc/self/mountinfo"), line("0:40", `${root}/early`, "nas1:/a"));
    mkdirSync(join(root, "early"));
    const options = { procRoot: join(root, "proc"), hostRoot: root, nowSeconds: () => 1000, timeoutScale: 1 };
    const { report, faults } = await runProbe(startCheck(networkMountsCheck, options), () => 1000);
    expect(report.readings).toContainEqual(
      expect.objectContaining({ labels: { mount: "/early", device: "nas1:/a" }, value: expect.any(Number) }),
    );
    // The space is that of this machine's disk.
    expect(faults.filter(({ kind }) => kind !== "disk_full")).toMatchObject([
      { severity: "info", summary: "1 network file system is not visible in the agent's container" },
    ]);
  });
});

/** Mounts what its program serves; null where this user or this machine cannot. */
async function mountServer(): Promise<{ place: string; server: ChildProcess } | null> {
  if (process.getuid?.() !== 0 || !existsSync("/dev/fuse")) return null;
  const place = join(folder(), "share");
  mkdirSync(place);
  const program = fileURLToPath(new URL("fuse-server.test.program.ts", import.meta.url));
  const server = spawn(process.execPath, [program, place, "1000000", "500000"], {
    stdio: "ignore",
  });
  onTestFinished(() => {
    rmSync(`${place}.hold`, { force: true });
    server.kill("SIGCONT");
    spawnSync("umount", ["-l", place]);
    server.kill("SIGKILL");
  });
  const isMounted = (): boolean => readFileSync("/proc/self/mountinfo", "utf8").includes(place);
  while (!isMounted() && server.exitCode === null) await sleep(20);
  return isMounted() ? { place, server } : null;
}

function commandOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}

describe("a real file system whose server stops", () => {
  it("costs one process, also one that cannot be killed and outlives the agent", async ({ skip }) => {
    const mounted = await mountServer();
    if (mounted === null) return skip("no rights to mount");
    const { place } = mounted;
    const procRoot = folder();
    mkdirSync(join(procRoot, "self"));
    writeFileSync(join(procRoot, "self/mountinfo"), `90 1 0:90 / ${place} rw - nfs4 nas9:/sets rw\n`);
    const nowSeconds = () => performance.now() / 1000;
    const options = { procRoot, hostRoot: "/", nowSeconds, timeoutScale: 300 / 8000 };
    const look = async (check = networkMountsCheck) => {
      const { report, faults } = await runProbe(startCheck(check, options), nowSeconds);
      return `${report.state} ${faults.map(({ kind }) => kind).join()}`;
    };
    const asking = (): number[] =>
      listPids().filter((pid) => {
        const entry = processEntry(pid);
        return entry?.name === "stat" && !entry.isOver && commandOf(pid).includes(place);
      });
    expect(await look()).toBe("healthy ");
    writeFileSync(`${place}.hold`, "");
    expect(await look()).toBe("unknown check_gave_no_result");
    const [first] = asking();
    expect(first).toBeGreaterThan(0);
    // As the next agent, which knows nothing of this one.
    vi.resetModules();
    const next = await import("./network-mounts-probe.ts");
    const seen = new Set<number>();
    const watch = setInterval(() => {
      for (const pid of asking()) seen.add(pid);
    }, 20);
    expect(await look(next.networkMountsCheck)).toBe("unknown check_gave_no_result");
    clearInterval(watch);
    expect([...seen, ...asking()]).toEqual([first, first]);
    rmSync(`${place}.hold`);
    await vi.waitFor(() => expect(asking()).toEqual([]));
    expect(await look(next.networkMountsCheck)).toBe("healthy ");
  });
});
