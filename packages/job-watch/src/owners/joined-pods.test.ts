import { jobText } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { joinPods } from "./joined-pods.ts";
import type { OwnedProcess } from "./process-owner.ts";
import { parseRankEnvironment } from "./rank-environment.ts";

/** What people call the jobs of these processes, each given as its `namespace/pod` and its variables. */
function jobsOf(processes: readonly string[], labels: Record<string, string> = {}): readonly string[] {
  const owned = processes.map((text): OwnedProcess => {
    const [name = "", ...variables] = text.split(" ");
    const owner = { kind: "kubernetes", id: name.replace("/", "."), name, user: "root" } as const;
    return { owner, command: "", startTicks: 1, letter: "S", ...parseRankEnvironment(variables.join("\0")) };
  });
  const joined = joinPods(new Map(owned.entries()), new Map(Object.entries(labels)));
  return [...joined.values()].map(({ owner, pod }) => `${jobText(owner)}${pod ? `, ${pod.name}` : ""}`);
}
const meets = (address: string): string => `RANK=0 WORLD_SIZE=2 MASTER_ADDR=${address} MASTER_PORT=1`;

it("A label joins pods, before the address at which their ranks meet", () => {
  expect(jobsOf([`ml/a ${meets("localhost")}`, `ml/b ${meets("a")}`], { "ml.a": "x", "ml.b": "x" })).toEqual([
    "job ml/x, ml/a",
    "job ml/x, ml/b",
  ]);
});

it("Without a label that address does, within one namespace and for all processes of the pod", () => {
  expect(jobsOf([`ml/a ${meets("m")}`, "ml/a", `ml/b ${meets("m")}`, `cv/c ${meets("m")}`])).toEqual([
    "job ml/m:1, ml/a",
    "job ml/m:1, ml/a",
    "job ml/m:1, ml/b",
    "job cv/m:1, cv/c",
  ]);
});

it.each(["fd00::5", "[fd00::5]"])("The IPv6 address %s joins pods", (address) => {
  expect(jobsOf([`ml/a ${meets(address)}`])).toEqual(["job ml/fd00::5:1, ml/a"]);
});

it.each(["localhost", "127.0.0.1", "::1", "[::1]", "0.0.0.0", "$(reboot)"])(
  "The address %s joins nothing",
  (address) => {
    expect(jobsOf([`ml/a ${meets(address)}`])).toEqual(["pod ml/a"]);
  },
);

it("A pod that has all ranks of its run stays a job of its own", () => {
  const processes = [`ml/a ${meets("a")} LOCAL_WORLD_SIZE=2`, "ml/a", "ml/b RANK=0 WORLD_SIZE=1"];
  const labels = { "ml.a": "sweep", "ml.b": "sweep", "ml.c": "run" };
  expect(jobsOf([...processes, `ml/c ${meets("c")} LOCAL_WORLD_SIZE=1`], labels)).toEqual([
    "pod ml/a",
    "pod ml/a",
    "pod ml/b",
    "job ml/run, ml/c",
  ]);
});
