import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { planRun } from "./plan.ts";
import { type Installation, planInstallation } from "./prerequisites.ts";
import { testFiles } from "./shards.ts";
import { suites } from "./suites.ts";

const env = { CONFORMANCE_DATA: "/data" };
const commandsOf = (...args: string[]): string[] =>
  planRun(args, env, true)?.steps.map(({ command }) => command) ?? [];

function installationOf(args: readonly string[], ...present: readonly string[]): Installation {
  const needs = planRun(args, env, present.includes("root"))?.suites.flatMap((suite) => suite.needs) ?? [];
  return planInstallation(needs, (name) => present.includes(name));
}

it("CI calls the README's test command", () => {
  const readme = readFileSync(new URL("../../README.md", import.meta.url), "utf8");
  expect(commandsOf()).toContain(/^npx .*? test\b/m.exec(readme)?.[0]);
});

it("--full runs the default steps, and every other suite once, except vm", () => {
  expect(commandsOf("--full")).toEqual(expect.arrayContaining(commandsOf()));
  const projects = commandsOf("--full")
    .join(" ")
    .match(/(?<=--project=)\S+/g);
  expect(projects?.sort()).toEqual(
    suites.flatMap(({ name, tier }) => (tier === "test" || name === "vm" ? [] : name)).sort(),
  );
});

it.each([1, 3, 10])("%i shards run the default steps and every other file exactly once", (count) => {
  const commands = Array.from({ length: count }, (_, index) =>
    commandsOf("--full", "--shard", `${index + 1}/${count}`),
  ).flat();
  for (const step of commandsOf().filter((command) => !command.includes("pack:")))
    expect(commands.filter((command) => command === step)).toHaveLength(1);
  for (const { path, suite } of testFiles(suites.filter(({ tier }) => tier === "full")))
    expect(commands.filter((command) => command.includes(path))).toEqual([
      expect.stringContaining(`--project=${suite.name} `),
    ]);
});

it("without root, suites that need it are skipped by name", () => {
  const plan = planRun([], env, false);
  expect(plan?.skipped).toEqual(["slurm-repair: requires root", "slurm-contract: requires root"]);
  expect(JSON.stringify(plan?.steps)).not.toContain("slurm-repair");
  expect(commandsOf().join()).toContain("--project=slurm-repair");
  expect(planRun(["pods"], env, false)).toEqual({ suites: [], steps: [], skipped: ["pods: requires root"] });
});

it("turbo runs the build and the static checks, but no tests", () => {
  const tasks = commandsOf("--full").flatMap((command) => /turbo (.*?)(?: --|$)/.exec(command)?.[1] ?? []);
  expect(tasks).toEqual(["layering docs:check lint typecheck", "bundle build"]);
});

it("a named suite runs after its artifacts are built", () => {
  expect(planRun(["package"])?.steps.map(({ name }) => name)).toEqual(["pack:release", "package"]);
});

it("the conformance suite is reported as skipped, not passed, without its data", () => {
  const skipped = ["conformance: CONFORMANCE_DATA is not set"];
  expect(planRun([], {}, true)).toMatchObject({ skipped });
  expect(planRun(["conformance"], { CONFORMANCE_DATA: "" })).toMatchObject({ steps: [], skipped });
  expect(planRun(["conformance"], { CONFORMANCE_DATA: "/data" })).toMatchObject({
    steps: [{ name: "conformance" }],
    skipped: [],
  });
});

it.each([
  "--fast",
  "etcd ectd",
  "--full etcd",
  "--shard 1/2",
  "--full --shard",
  "--full --shard 0/2",
  "--full --shard 3/2",
  "--full --shard 1/0",
])("the arguments %s are invalid", (args) => {
  expect(planRun(args.split(" "))).toBeNull();
});

it("the default run needs only Debian packages: no root, cgroup v1 or micromamba", () => {
  const { obstacles } = installationOf([], "apt-get");
  expect(obstacles.get("etcd")).toBe("sudo bash scripts/install-programs.sh etcd-server");
  expect([...obstacles].filter(([, advice]) => !advice.includes("install-programs.sh"))).toEqual([]);
});

it("a suite installs only what it uses and the machine lacks", () => {
  expect(installationOf(["etcd"], "root", "apt-get", "openssl")).toEqual({
    commands: [["bash", "scripts/install-programs.sh", "etcd-server", "etcd-client"]],
    obstacles: new Map(),
  });
});

it("etcd 3.5 is unpacked with apt, without root", () => {
  expect(installationOf(["backends"], "etcd", "etcdctl", "apt-get", "openssl").commands).toEqual([
    expect.arrayContaining(["scripts/ci/unpack-debian.sh", "trixie", "etcd-server"]),
  ]);
  expect([...installationOf(["backends"], "etcd", "etcdctl", "openssl").obstacles.keys()]).toEqual([
    "etcd 3.5",
  ]);
});

it("prerequisites that cannot be installed are named", () => {
  expect([...installationOf(["pods"], "root", "apt-get").obstacles.keys()]).toEqual([
    "cgroup v1",
    "Kubernetes",
  ]);
  expect([...installationOf(["dashboard"], "root").obstacles.keys()]).toEqual(["chromium"]);
});
