import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, it } from "vitest";
import { forever, sh, until, useRealDaemons } from "../daemons.test.kit.ts";
import { otherSupervisor } from "../supervisor.test.kit.ts";
import { SupervisorStateFile } from "./supervisor-state.ts";

const real = useRealDaemons();

// Stands for a disk that is full or read-only: the system tests have a real one.
it("daemons run where the state directory cannot be made, and a log says what that means", async () => {
  writeFileSync(join(real.folder, "file"), "");
  const manager = await real.start([{ name: "worker", command: sh(`echo hello; ${forever}`) }], {
    stateDir: join(real.folder, "file", "state"),
  });
  await until(() => expect(real.one("worker").state).toBe("running"));
  await until(() => expect(manager.logs("worker").lines.map(({ text }) => text)).toEqual(["hello"]));
  expect(real.told.filter((text) => text.includes("Daemons still run"))).toHaveLength(1);
});

it("daemons run where the lock is there and cannot be opened", async () => {
  const stateDir = join(real.folder, "state");
  mkdirSync(stateDir);
  // No mode of a file keeps root out; a socket cannot be opened by anybody.
  const socket = createServer().listen(join(stateDir, "lock"));
  await once(socket, "listening");
  await real.start([{ name: "worker", command: sh(forever) }], { stateDir });
  await until(() => expect(real.one("worker").state).toBe("running"));
  expect(real.told.join()).toContain("Failed to create lock file");
  socket.close();
});

it("a daemon runs where its own pipes cannot be made", async () => {
  const stateDir = join(real.folder, "state");
  mkdirSync(join(stateDir, "pipes"), { recursive: true });
  writeFileSync(join(stateDir, "pipes", "worker"), "");
  await real.start([{ name: "worker", command: sh(forever) }], { stateDir });
  await until(() => expect(real.one("worker").state).toBe("running"));
  expect(real.told.join()).toContain("Cannot use state directory");
});

it.each(["its directory", "a daemon's pipes"])(
  "a daemon runs on after its supervisor was killed, which could not make %s",
  async (what) => {
    const stateDir = join(real.folder, "state");
    const pids = join(real.folder, "pids");
    const worker = { name: "worker", command: sh(`echo $$ >> ${pids}; ${forever}`) };
    if (what === "its directory") writeFileSync(stateDir, "");
    else {
      mkdirSync(join(stateDir, "pipes"), { recursive: true });
      writeFileSync(join(stateDir, "pipes", "worker"), "");
    }
    const started = (): string[] => readFileSync(pids, "utf8").trim().split("\n");
    const other = await otherSupervisor(stateDir, [worker]);
    await until(() => expect(started()).toHaveLength(1));
    await other.kill();
    // What was wrong is over, and what the killed one may have written is lost.
    rmSync(stateDir, { recursive: true });
    await real.start([worker], { stateDir });
    await until(() => expect(real.one("worker").state).toBe("running"));
    expect(started()).toEqual([String(real.one("worker").pid)]);
  },
);

it("the state is saved as soon as its directory can be made", async () => {
  const stateDir = join(real.folder, "state");
  writeFileSync(stateDir, "");
  await real.start([{ name: "worker", command: sh(forever) }], { stateDir });
  await until(() => expect(real.one("worker").state).toBe("running"));
  rmSync(stateDir);
  await until(() => expect(readFileSync(join(stateDir, "state.json"), "utf8")).toContain("worker"));
});

it("a folder in the place of the state is set aside", async () => {
  const stateDir = join(real.folder, "state");
  mkdirSync(join(stateDir, "state.json"), { recursive: true });
  await real.start([{ name: "worker", command: sh(forever) }], { stateDir });
  await until(() => expect(readFileSync(join(stateDir, "state.json"), "utf8")).toContain("worker"));
});

it("a state can always be read, also when the program of a run has ended before anybody looked", async () => {
  const stateDir = join(real.folder, "state");
  const manager = await real.start([{ name: "a", command: ["true"], restart: { mode: "never" } }], {
    stateDir,
  });
  const problems: string[] = [];
  for (let i = 0; i < 30; i += 1) {
    await manager.startDaemon("a");
    new SupervisorStateFile(join(stateDir, "state.json"), (text) => problems.push(text)).load(
      () => undefined,
    );
    await until(() => expect(real.one("a").state).toBe("completed"));
  }
  expect(problems).toEqual([]);
});
