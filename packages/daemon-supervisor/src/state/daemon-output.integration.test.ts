import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { sh, until, useRealDaemons } from "../daemons.test.kit.ts";
import { readStat } from "../process/process-stat.ts";
import { otherSupervisor } from "../supervisor.test.kit.ts";

const real = useRealDaemons();

/** Writes numbered lines of 100 digits without end, and the last number to a file. */
const talker = (): Record<string, unknown> => ({
  name: "a",
  command: sh(
    `echo $$ >> ${real.folder}/pids; i=1; while :; do seq -f %0100.0f $i $((i+999)); i=$((i+1000)); echo $i > ${real.folder}/at.new; mv ${real.folder}/at.new ${real.folder}/at; sleep 0.05; done`,
  ),
  logs: { maxMegabytes: 50 },
});
const written = (): number => Number(readFileSync(join(real.folder, "at"), "utf8"));
/** Two megabytes: more than a pipe holds, also an enlarged one. */
async function writesOn(): Promise<void> {
  await until(() => expect(written()).toBeGreaterThan(0));
  const before = written();
  await until(() => expect(written()).toBeGreaterThan(before + 20_000));
}
const logged = (): number[] =>
  readFileSync(join(real.folder, "state/daemons/a/log"), "utf8")
    // The shell may say that its child was terminated.
    .replaceAll(/^\S+ stderr .*\n/gm, "")
    .trim()
    // A line that one log writer began and the next one ended.
    .replaceAll(/ P (.*)\n\S+ \S+ . /g, " F $1")
    .split("\n")
    .map((line) => Number(line.split(" ")[3]));
const logWriters = (): number[] => {
  const all = execFileSync("ps", ["-eo", "pid=,args="], { encoding: "utf8" }).split("\n");
  const ours = all
    .filter((line) => line.includes("log/writer/main"))
    .map((line) => Number.parseInt(line, 10));
  // Those of other tests run at the same time.
  return ours.filter((pid) => isReading(pid, join(real.folder, "state")));
};
function isReading(pid: number, folder: string): boolean {
  try {
    return execFileSync("ls", ["-l", `/proc/${pid}/fd`], { encoding: "utf8" }).includes(folder);
  } catch {
    return false;
  }
}

it("a daemon never waits for its supervisor, killed or frozen, and every line it wrote is kept", async () => {
  const stateDir = join(real.folder, "state");
  const first = await otherSupervisor(stateDir, [talker()]);
  await until(() => expect(written()).toBeGreaterThan(0));
  process.kill(first.pid, "SIGSTOP");
  await writesOn();
  await first.kill();
  await writesOn();
  const manager = await real.start([talker()], { stateDir });
  await until(() => expect(real.one("a").state).toBe("running"));
  await writesOn();
  // The new supervisor hears it again.
  await until(() => expect(Number(manager.logs("a").lines.at(-1)?.text)).toBeGreaterThan(50_000));
  await manager.stop();
  const numbers = logged();
  expect(numbers).toEqual(numbers.map((_, i) => i + 1));
  expect(numbers.length).toBeGreaterThanOrEqual(written() - 1);
  expect(readFileSync(join(real.folder, "pids"), "utf8").trim().split("\n")).toHaveLength(1);
});

it.each([
  ["its logs", "state/daemons"],
  ["all data", "state"],
])(
  "a daemon goes on when somebody removes %s, and its supervisor is killed after that",
  async (_, removed) => {
    const stateDir = join(real.folder, "state");
    const first = await otherSupervisor(stateDir, [talker()]);
    await until(() => expect(logged().length).toBeGreaterThan(0));
    rmSync(join(real.folder, removed), { recursive: true });
    await first.kill();
    await writesOn();
    const manager = await real.start([talker()], { stateDir });
    await writesOn();
    const at = written();
    await until(() => expect(Number(manager.logs("a").lines.at(-1)?.text)).toBeGreaterThan(at));
  },
);

it("a supervisor may leave its daemons to the next one", async () => {
  const stateDir = join(real.folder, "state");
  const first = await real.start([talker()], { stateDir });
  await until(() => expect(written()).toBeGreaterThan(0));
  await until(() => expect(real.one("a").state).toBe("running"));
  const { pid } = real.one("a");
  await first.leave();
  await writesOn();
  await real.start([talker()], { stateDir });
  await until(() => expect(real.one("a")).toMatchObject({ state: "running", pid, restarts: 0 }));
});

it("a log writer that is killed is started again, and the daemon goes on", async () => {
  const manager = await real.start([talker()], { stateDir: join(real.folder, "state") });
  await until(() => expect(logWriters()).toHaveLength(1));
  const [before = 0] = logWriters();
  process.kill(before, "SIGKILL");
  await until(() => expect(readStat(before)).toBeNull());
  await writesOn();
  const at = written();
  await until(() => expect(Number(manager.logs("a").lines.at(-1)?.text)).toBeGreaterThan(at));
  expect(real.told.join()).toContain("The daemon log writer exited (SIGKILL)");
  expect(real.one("a").restarts).toBe(0);
});

it("a log writer that is frozen is replaced by that of the next supervisor", async () => {
  const stateDir = join(real.folder, "state");
  const first = await real.start([talker()], { stateDir });
  await until(() => expect(real.one("a").state).toBe("running"));
  await until(() => expect(logWriters()).toHaveLength(1));
  const [frozen = 0] = logWriters();
  process.kill(frozen, "SIGSTOP");
  await first.leave();
  await real.start([talker()], { stateDir });
  await writesOn();
  await until(() => expect(readStat(frozen)).toBeNull());
});

it("no log writer is left when a killed supervisor's last daemon has ended", async () => {
  const first = await otherSupervisor(join(real.folder, "state"), [talker()]);
  await until(() => expect(written()).toBeGreaterThan(0));
  await first.kill();
  await until(() => expect(logWriters()).toHaveLength(1));
  const pid = Number(readFileSync(join(real.folder, "pids"), "utf8"));
  process.kill(-pid, "SIGKILL");
  await until(() => expect(logWriters()).toEqual([]));
});
