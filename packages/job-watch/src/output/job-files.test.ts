import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseProcessState } from "@ringrift/files/internal";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { createTrainerCheck } from "../log-progress/trainer-script.ts";
import { seenRank } from "../ranks/known-rank.ts";
import { readingOf } from "../ranks/rank.test.kit.ts";
import { createFileReader } from "./file-reader.ts";
import { createJobOutputs } from "./job-outputs.ts";
import type { JobProcess } from "./job-user.ts";
import { readNamedFile } from "./named-file.ts";
import { sizeOnly } from "./rank-file.ts";
import { startReaderProcess } from "./reader-process.ts";

const has = (program: string): boolean => spawnSync(program, ["--version"]).status === 0;
const canRun = process.getuid?.() === 0 && has("python3") && has("setpriv");
const [user, team, stranger] = [70001, 70002, 70003];
const capabilities = "+dac_override,+sys_ptrace";
let directory = "";

const files = `
printf 'from transformers import Trainer\\nTrainer().train()\\n' >public.py
file() { install -D -m $2 -o \${3:-0} -g \${4:-0} public.py $1; }
file own.py 600 ${user}; file team.py 640 0 ${team}; file root.py 600; file other.py 640 ${stranger} ${stranger}
file not-team.py 604 0 ${team}; file not-own.py 044 ${user}
file private/x.py 644; file private/open/x.py 644; ln -s ../public.py private/out.py; chmod 700 private
file unlisted/x.py 644; chmod 711 unlisted
file image/app/x.py 644; ln -s /app/x.py image/inside.py; ln -s $PWD/public.py image/outside.py
ln -s public.py link.py; ln -s $PWD/team.py absolute.py; ln -s root.py secret.py; ln -s private hidden; ln -s loop.py loop.py
mkfifo fifo.py; ln -s /dev/zero device.py
file write-only.log 622; file own.log 600 ${user}; file private/own.log 600 ${user}`;
const acls = `
for name in granted denied masked team-granted; do install -m 600 public.py acl-$name.py; done
setfacl -m u:${user}:r acl-granted.py; setfacl -m u:${user}:-,o::r,m::r acl-denied.py; setfacl -m g:${team}:r acl-team-granted.py
chgrp ${team} acl-masked.py; setfacl -m u:${stranger}:r acl-masked.py
install -D -m 644 public.py acl-closed/x.py; setfacl -m u:${user}:r acl-closed`;

/** Starts as root, like a container runtime, and waits as the user. */
const job = `
import json, os, sys
options = json.loads(os.environ["JOB"])
if "stderr" in options: os.dup2(os.open(options["stderr"], os.O_WRONLY | os.O_APPEND), 2)
os.chdir(options.get("root", options.get("cwd", ".")))
if "root" in options: os.chroot(".")
os.setgroups([${team}]); os.setgid(${user}); os.setuid(options.get("uid", ${user}))
print(flush=True); sys.stdin.read()`;

async function startJob(script: string, options: object = {}): Promise<JobProcess> {
  const env = { PATH: "/usr/local/bin:/usr/bin:/bin", JOB: JSON.stringify(options) };
  const child = spawn("python3", ["-S", `-c${job}`, script], { cwd: directory, env });
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  return parseProcessState(readFileSync(`/proc/${child.pid}/stat`, "utf8")) as JobProcess;
}

describe.runIf(canRun)("the files of a job", () => {
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "ringrift-job-files-"));
    chmodSync(directory, 0o755);
    execFileSync("sh", ["-ec", `umask 022; ${files}${has("setfacl") ? acls : ""}`], { cwd: directory });
    const identity = `--reuid 70000 --regid 70000 --clear-groups --inh-caps ${capabilities} --ambient-caps ${capabilities}`;
    for (const [agent, prefix] of Object.entries({ root: "", installed: `setpriv ${identity}` }))
      writeFileSync(`${directory}/${agent}`, `#!/bin/sh\nexec ${prefix} ${process.execPath} "$@"`, {
        mode: 0o755,
      });
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  describe.each(["root", "installed"])("for the %s agent", (agent) => {
    const readFile = createFileReader((onPart, onExit) => {
      const { execPath } = process;
      process.execPath = join(directory, agent);
      try {
        return startReaderProcess(onPart, onExit);
      } finally {
        process.execPath = execPath;
      }
    });

    async function readable(names: readonly string[], options: object = {}): Promise<readonly string[]> {
      const process = await startJob("", options);
      const parts = names.map((name) => readNamedFile(readFile, "/proc", process, name, sizeOnly));
      return (await Promise.all(parts)).flatMap((part, index) => (part === null ? [] : (names[index] ?? [])));
    }

    it.each([
      ["link.py", true],
      ["secret.py", false],
    ])("the script %s identifies Trainer: %s", async (script, expected) => {
      expect(await createTrainerCheck("/proc", readFile)(await startJob(script))).toBe(expected);
    });

    it("modes, groups and every directory on the way decide", async () => {
      const allowed = ["public.py", "own.py", "team.py", "absolute.py", "unlisted/x.py", "image/../link.py"];
      const denied = ["root.py", "other.py", "not-team.py", "not-own.py", "public.py/../link.py"];
      const hidden = ["private/x.py", "hidden/open/x.py", "private/out.py", "private/../public.py"];
      expect(await readable([...denied, ...hidden, ...allowed])).toEqual(allowed);
      expect(await readable(["root.py", "other.py"], { uid: 0 })).toHaveLength(2);
    });

    it("a working directory needs no access to its parents", async () => {
      expect(await readable(["x.py", "../x.py"], { cwd: "private/open" })).toEqual(["x.py"]);
    });

    it("special files, loops and the links of procfs are refused", async () => {
      const names = ["fifo.py", "device.py", "loop.py", `/proc/${process.pid}/root${directory}/public.py`];
      expect(await readable([...names, "public.py"])).toEqual(["public.py"]);
    });

    it.each([user, 0])("no path of UID %i leaves a container", async (uid) => {
      const inside = ["/app/x.py", "inside.py", "../../app/x.py"];
      const outside = ["outside.py", "../public.py", "/app/../../public.py", `${directory}/public.py`];
      expect(await readable([...outside, ...inside], { root: "image", uid })).toEqual(inside);
    });

    it.runIf(has("setfacl"))("ACLs grant and deny access", async () => {
      const granted = ["acl-granted.py", "acl-team-granted.py"];
      const denied = ["acl-denied.py", "acl-masked.py", "acl-closed/x.py"];
      expect(await readable([...denied, ...granted])).toEqual(granted);
    });

    it("neither a reused PID nor a setuid program lends its permissions", async () => {
      const process = await startJob("", { uid: 0 });
      for (const earlier of [{ startTicks: 1 }, { uid: user }])
        expect(
          await readNamedFile(readFile, "/proc", { ...process, ...earlier }, "root.py", sizeOnly),
        ).toBeNull();
    });

    it.each([
      ["own.log", "read"],
      ["private/own.log", "read"],
      ["write-only.log", "unreadable"],
    ])("the output %s is %s", async (stderr, status) => {
      const { pid, startTicks } = await startJob("", { stderr });
      const rank = seenRank(undefined, readingOf(0, { pid, startTicks }), undefined, 0);
      const outputs = createJobOutputs("/", () => 0, [], readFile);
      onTestFinished(() => outputs.keepOnly([]));
      const { signal } = new AbortController();
      await outputs.hold(rank, signal);
      const followed = await outputs.filesOf(rank)[0]?.read(sizeOnly);
      expect([(await outputs.read([rank], signal)).status, followed !== null]).toEqual([
        status,
        status === "read",
      ]);
    });
  });
});
