import { execFileSync, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { define, forever, sh, until, useRealDaemons } from "./daemons.test.kit.ts";
import type { DaemonDefinition } from "./definition/definition.ts";
import { createDaemonManager } from "./manager.ts";
import type { DaemonManager } from "./manager-options.ts";

const real = useRealDaemons();
let manager: DaemonManager | undefined;
afterEach(async () => {
  await manager?.stop();
  manager = undefined;
});

it("is named with its cause and the time of the next try, and is no crash", async () => {
  const script = join(real.folder, "script");
  writeFileSync(script, "#!/no/such/interpreter\n", { mode: 0o755 });
  const busy = join(real.folder, "busy");
  writeFileSync(busy, "#!/bin/sh\n", { mode: 0o755 });
  const writer = openSync(busy, "r+");
  await real.start([
    { name: "busy", command: [busy] },
    { name: "missing", command: ["no-such-program-here"] },
    { name: "folder", command: sh(forever), cwd: join(real.folder, "nowhere") },
    { name: "forbidden", command: [real.folder] },
    { name: "interpreter", command: [script] },
    { name: "large", command: sh(forever), env: { LARGE: "x".repeat(200_000) } },
  ]);
  await until(() =>
    expect(real.manager.daemons().map(({ state }) => state)).toEqual(Array(6).fill("start_refused")),
  );
  // The time grows with each try.
  const reasons = Object.fromEntries(
    real.manager.daemons().map(({ name, reason }) => [name, reason.replace(/in \d+ s$/, "in N s")]),
  );
  closeSync(writer);
  expect(reasons).toEqual({
    busy: `executable ${busy} is open for writing (ETXTBSY); retrying in N s`,
    missing: "executable no-such-program-here not found; retrying in N s",
    folder: `working directory ${join(real.folder, "nowhere")} does not exist; retrying in N s`,
    forbidden: `permission denied to execute ${real.folder} (EACCES); retrying in N s`,
    interpreter: `interpreter in the shebang line of ${script} not found; retrying in N s`,
    // Only another definition helps.
    large: "failed to start /bin/sh: arguments and environment are too large",
  });
  await until(() => expect(real.one("missing").reason).toMatch(/in [24] s$/));
  expect(real.one("missing").restarts).toBe(0);
  expect(real.one("large").reason).not.toContain("retrying");
  // Once, and not at every try.
  expect(real.names("missing")).toEqual(["DAEMON_FAILED", "COORDINATOR_UNHEALTHY"]);
});

it("ends soon after a deployment: a program or folder that was away is found again", async () => {
  const program = join(real.folder, "program");
  const folder = join(real.folder, "mount");
  const deploy = (): void => {
    // Written aside and renamed, as deployments do: a program that is being written may not be started.
    writeFileSync(`${program}.new`, '#!/bin/sh\nwhile [ -e "$0" ]; do sleep 0.05; done\nexit 1\n', {
      mode: 0o755,
    });
    renameSync(`${program}.new`, program);
  };
  deploy();
  await real.start([
    { name: "replaced", command: [program], critical: true },
    { name: "mounted-late", command: sh(forever), cwd: folder },
  ]);
  await until(() => expect(real.one("replaced").state).toBe("running"));
  rmSync(program);
  await until(() => expect(real.one("replaced")).toMatchObject({ state: "start_refused", critical: true }));
  expect(real.one("replaced").reason).toMatch(/^executable .* not found; retrying in/);
  deploy();
  mkdirSync(folder);
  await until(() => expect(real.manager.daemons().map(({ state }) => state)).toEqual(["running", "running"]));
  expect(real.manager.daemons().map(({ restarts }) => restarts)).toEqual([1, 0]);
});

it("of a job is made up for when its program comes soon", async () => {
  const program = join(real.folder, "job");
  // At its next time it would be too late for this test.
  const soon = new Date(Date.now() + 2_000);
  const cron = `${soon.getUTCSeconds()} ${soon.getUTCMinutes()} ${soon.getUTCHours()} * * *`;
  await real.start([{ name: "job", command: [program], schedule: { cron, timeZone: "UTC" } }]);
  await until(() => expect(real.one("job").reason).toContain("not found; retrying in"));
  writeFileSync(`${program}.new`, `#!/bin/sh\necho run >> ${real.folder}/runs\n`, { mode: 0o755 });
  renameSync(`${program}.new`, program);
  await until(() => expect(real.one("job").reason).toMatch(/^exited with code 0; next run at/));
  expect(readFileSync(join(real.folder, "runs"), "utf8")).toBe("run\n");
});

/** Root may exceed the limit on processes, an account that it starts a program as may not. */
it.runIf(process.getuid?.() === 0)(
  "for want of processes (EAGAIN) is retried, and starts when there are some",
  async () => {
    const user = { name: "nobody", uid: 65_534, gid: 65_534, groups: [], home: "/nonexistent" };
    const limit = (processes: string): unknown =>
      execFileSync("prlimit", [`--pid=${process.pid}`, `--nproc=${processes}:`]);
    // The first process of an account is allowed whatever the limit.
    const other = spawn("sleep", ["1000"], { uid: user.uid, gid: user.gid });
    const daemons = createDaemonManager({
      definitions: define([{ name: "a", command: ["sleep", "1000"] }]).map(
        (one): DaemonDefinition => ({ ...one, user }),
      ),
      nodeId: "n1",
      onEvent: () => undefined,
      log: () => undefined,
    });
    manager = daemons;
    const [, before = ""] = /^Max processes\s+(\S+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    limit("0");
    try {
      await daemons.start();
      await until(() =>
        expect(daemons.daemons()[0]?.lastExit).toBe("failed to start sleep: process limit reached (EAGAIN)"),
      );
    } finally {
      limit(before);
      other.kill();
    }
    await until(() => expect(daemons.daemons()).toMatchObject([{ state: "running", restarts: 0 }]));
  },
);
