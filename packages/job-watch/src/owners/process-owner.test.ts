import { readFileSync } from "node:fs";
import type { JobOwner } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { containerIdOfCgroup } from "./cgroup-owner.ts";
import { commandName } from "./command-name.ts";
import { ownerOfProcess, parsePodNames, parseUserNames, unknownOwner } from "./process-owner.ts";

interface OwnedProcess {
  readonly what: string;
  readonly uid: number;
  readonly contained: boolean;
  readonly cgroup: readonly string[];
  readonly environ: readonly string[];
  readonly cmdline: readonly string[];
  readonly command: string;
  readonly owner: JobOwner;
}

const fixture = JSON.parse(
  readFileSync(new URL("../../../probes/fixtures/owned-processes.json", import.meta.url), "utf8"),
);
const processes: readonly OwnedProcess[] = fixture.processes;
const names = { users: parseUserNames(fixture.users), pods: parsePodNames(fixture.podLogs) };
const status = (uid: number, contained = false) =>
  `Name:\tpython3\nUid:\t${uid}\t${uid}\t${uid}\t${uid}\nNSpid:\t4242${contained ? "\t17" : ""}\n`;
const ownerIn = (cgroup: string, environment = "", contained = false) =>
  ownerOfProcess({ status: status(1000, contained), cgroup, environment }, names);

describe("the owner of a process", () => {
  it.each(processes)("is found for $what", ({ uid, contained, cgroup, environ, owner }) => {
    const texts = {
      status: status(uid, contained),
      cgroup: cgroup.join("\n"),
      environment: environ.join("\0"),
    };
    expect(ownerOfProcess(texts, names)).toEqual(owner);
  });

  it("is unknown in a container that nothing names, since its users are not the host's", () => {
    expect(ownerIn("0::/garden/x/y", "", true)).toEqual({ ...unknownOwner, user: "alice" });
    expect(ownerIn("0::/garden/x/y", "")).toMatchObject({ kind: "user", id: "alice" });
  });

  it("is no Slurm job because another program numbers its jobs, too", () => {
    expect(ownerIn("0::/pbs/job_12/step_0")).toMatchObject({ kind: "user" });
  });

  it("is the Slurm job of its step where the cgroup has only Slurm's other id", () => {
    const cgroup = "0::/system.slice/slurmstepd.scope/sEKNKTV3WPV500/step_0/user/task_0";
    const owner = (environment: string | null, step: string) =>
      ownerOfProcess({ status: status(1000), cgroup, environment, step }, names);
    expect(owner(null, "slurmstepd: [42.0]\0")).toMatchObject({ kind: "slurm", id: "42" });
    expect(owner("", "slurmstepd: [42.batch]\0")).toMatchObject({ kind: "slurm", id: "42" });
    expect(owner("SLURM_JOB_ID=42", "")).toMatchObject({ kind: "slurm", id: "42" });
    expect(owner(null, "")).toMatchObject({ kind: "slurm", id: "sEKNKTV3WPV500" });
  });

  it("never takes its user from the environment", () => {
    const environment = "SLURM_JOB_ID=1\0SLURM_JOB_USER=bob\0USER=bob";
    const userOf = (status: string) => ownerOfProcess({ status, cgroup: "0::/", environment }, names).user;
    expect([status(1000), status(70001), ""].map(userOf)).toEqual(["alice", "70001", null]);
  });

  it.each(["slurm/job_42", "slurm/sEKNKTV3WPV500", "pod2c6f9a52-3f0e-4d5c-9a55-0d7f6c1f7a01.scope"])(
    "is the user who created a cgroup named %s",
    (name) => {
      expect(ownerIn(`0::/user.slice/user-1000.slice/user@1000.service/${name}`).id).toBe("alice");
    },
  );

  it("has no name from the environment of another job", () => {
    const environment = "SLURM_JOB_ID=1\0SLURM_JOB_NAME=first";
    expect(ownerIn("0::/slurm/uid_1000/job_2/step_0", environment)).toMatchObject({ id: "2", name: "" });
  });

  it("has short names that a terminal does not obey", () => {
    const { name } = ownerIn("0::/", `SLURM_JOB_ID=1\0SLURM_JOB_NAME=a\x1b[2J\u202eb${"x".repeat(500)}`);
    expect(name).toMatch(/^a\[2Jbx+…$/);
    expect(name).toHaveLength(120);
  });
});

const container = "a".repeat(64);
describe.each([
  [
    "a pod",
    `/kubepods.slice/kubepods-pod11111111_2222_3333_4444_555555555555.slice/cri-containerd-${container}.scope`,
  ],
  ["a pod seen from another", `/../../pod11111111-2222-3333-4444-555555555555/${container}`],
  ["Docker", `/system.slice/docker-${container}.scope`],
  ["Podman", `/machine.slice/libpod-${container}.scope/container`],
  ["LXC", "/lxc.payload.slurm-worker"],
])("Slurm inside %s", (_, above) => {
  const owner = (cgroup: string, environment: string, step = "") =>
    ownerOfProcess({ status: status(1000, true), cgroup, environment, step }, names);

  it.each(["job_42", "sEKNKTV3WPV500"])("owns the processes of %s in cgroup v1 and v2", (job) => {
    for (const cgroup of [
      `0::${above}/system.slice/slurmstepd.scope/${job}/step_0/user/task_0\n`,
      `5:pids:${above}\n4:freezer:${above}/slurm_worker-0/uid_1000/${job}/step_0\n0::${above}\n`,
    ]) {
      expect(owner(cgroup, "SLURM_JOB_ID=42\0SLURM_JOB_NAME=a")).toMatchObject({ id: "42", name: "a" });
      expect(owner(cgroup, "", "slurmstepd: [42.0]")).toMatchObject({ kind: "slurm", id: "42" });
      expect(owner(cgroup, "")).toMatchObject({ kind: "slurm", id: job.replace("job_", "") });
    }
  });

  it("is recognized without its cgroup plugin by the step, but not by variables alone", () => {
    expect(owner(`0::${above}`, "", "slurmstepd: [42.0]")).toMatchObject({ kind: "slurm", id: "42" });
    expect(owner(`0::${above}`, "SLURM_JOB_ID=42").kind).not.toBe("slurm");
  });
});

describe("the command of a process", () => {
  it.each(processes)("$command", ({ cmdline, command }) => {
    expect(commandName(`${cmdline.join("\0")}\0`)).toBe(command);
  });

  it("never shows an option's value", () => {
    for (const options of [["-c", "secret"], ["-W", "secret", "x.py"], ["--key", "secret"], ["-m"], []])
      expect(commandName(["python3", ...options, ""].join("\0"))).not.toContain("secret");
  });
});

it("a cgroup that a user has named after a container does not select that container's log", () => {
  const scope = `docker-${"a".repeat(64)}.scope`;
  expect(containerIdOfCgroup(`0::/system.slice/${scope}`)).toBe("a".repeat(64));
  expect(
    containerIdOfCgroup(`0::/user.slice/user-7.slice/user@7.service/app.slice/${scope}`),
  ).toBeUndefined();
});
