import { readFileSync } from "node:fs";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Member } from "../harness/cluster/cluster.ts";
import { startCommand, startProgram, waitFor } from "../harness/cluster/program.ts";
import { type RecoveryCluster, startRecoveryCluster } from "../harness/recovery/recovery-cluster.ts";

const user = "daemon";
const manual = readFileSync(new URL("../../docs/operators/schedulers.md", import.meta.url), "utf8");

let all: RecoveryCluster;
let server: Member;

beforeAll(async () => {
  all = await startRecoveryCluster(1, 2, user);
  [server] = all.cluster.servers as [Member];
}, 180_000);

afterAll(() => all.stop());

async function ringrift(...args: string[]): Promise<string> {
  const program = startProgram("cli", args, { RINGRIFT_SERVERS: `${server.url.replace("http", "ws")}/mesh` });
  await program.exited;
  return program.output().replaceAll(/\s+/g, " ");
}

async function until(text: RegExp, ...args: string[]): Promise<void> {
  let said = "";
  const look = async (): Promise<RegExpExecArray | null> => {
    said = await ringrift(...args);
    return text.exec(said);
  };
  await waitFor(`${text}`, look, () => said);
}

it("an operator may not drain nodes, and the role of the manual may", async () => {
  await all.slurm.ask("sacctmgr", "-i", "add", "user", user, "account=root", "adminlevel=Operator");
  expect(await ringrift("doctor")).toContain(`modify user ${user} set adminlevel=Administrator`);
  await all.slurm.ask("sacctmgr", "-i", "delete", "user", user);
  const [, words = ""] = /^sacctmgr (.*)$/m.exec(manual) ?? [];
  await all.slurm.ask("sacctmgr", "-i", ...words.replace("ringrift", user).split(" "));
  await until(/has permission to drain nodes in Slurm/, "doctor");
  await until(/Drained by anna in Slurm/, "drain", "agent-1", "--reason=fans", "--by=anna");
  expect(await ringrift("undrain", "agent-1")).toContain("Returned to service.");
});

it("a node that is rebooted twice, once with a GPU missing, is drained once and gets jobs when it is repaired", async () => {
  all.lose("agent-2");
  await all.untilState("agent-2", /^drained\|ringrift:/);
  const reboot = async (gpus: number, state: RegExp): Promise<void> => {
    await all.slurm.ask("scontrol", "reboot", "agent-2");
    await all.untilState("agent-2", /^reboot\^/);
    await until(/Drained by RingRift Health/, "node", "agent-2");
    await all.slurm.boot("agent-2", gpus);
    await all.untilState("agent-2", state);
  };
  await reboot(1, /^inval/);
  expect(await ringrift("undrain", "agent-2")).toMatch(
    /agent-2 has an invalid registration in Slurm: .*Restart slurmd/,
  );
  await all.slurm.boot("agent-2", 2);
  await all.untilState("agent-2", /^drained\|/);
  // Slurm 22.05 deletes our mark at the second reboot, later versions when a GPU is missing.
  await reboot(2, /^drained\|(?!ringrift)/);
  const [, reason] = (await all.stateOf("agent-2")).split("|");
  await waitFor("a look of the leader at Slurm's own reason", async () => {
    const { drain } = (await (await fetch(`${server.url}/v1/nodes/agent-2`)).json()) as NodeDetail;
    return drain?.reason === reason ? true : null;
  });
  all.repair("agent-2");
  await all.untilState("agent-2", /^idle/);
  await until(/recovered after/, "events");
  const told = (await server.events()).filter(
    ({ name, data }) =>
      /^RECOVERY_[SF]|NODE_EMPTY|DRAINED/.test(name) && "nodeId" in data && data.nodeId === "agent-2",
  );
  expect(told.map(({ name }) => name)).toEqual(["RECOVERY_STARTED", "NODE_EMPTY", "RECOVERY_FINISHED"]);
}, 300_000);

it("a node that Slurm has down is shown with the reason, and undrain brings it back", async () => {
  await all.slurm.ask(
    "scontrol",
    "update",
    "nodename=agent-1",
    "state=down",
    "reason=Node unexpectedly rebooted",
  );
  await until(
    /Marked down in Slurm since .*: Node unexpectedly rebooted.*ringrift undrain agent-1/,
    "node",
    "agent-1",
  );
  expect(await ringrift("status")).toContain("agent-1 down in Slurm");
  expect(await ringrift("undrain", "agent-1")).toContain("Returned to service.");
  expect(await all.stateOf("agent-1")).toMatch(/^idle\|/);
}, 300_000);

it("a Slurm in /opt/slurm is found without a PATH", async () => {
  const recovery = new URL("../../packages/recovery/src/index.ts", import.meta.url);
  const code = `
    const [slurm] = (await import("${recovery}")).findSchedulers();
    console.log((await slurm.look("agent-1")).name);`;
  // Node and the checkout may lie in /opt, so what is there must stay.
  const script = `
    mkdir -p /opt; mount -t tmpfs none /run; mkdir /run/upper /run/work
    mount -t overlay none -o lowerdir=/opt,upperdir=/run/upper,workdir=/run/work /opt
    mkdir -p /opt/slurm/bin; for name in scontrol sinfo; do ln -sf $(command -v $name) /opt/slurm/bin/; done
    PATH=/nowhere exec "$1" --input-type=module -e "$2"`;
  const args = ["--mount", "sh", "-e", "-c", script, "sh", process.execPath, code];
  const asked = startCommand("unshare", args, all.slurm.env);
  expect([await asked.exited, asked.output()]).toEqual([0, "agent-1\n"]);
});
