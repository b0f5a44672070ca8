import { createFault, type Fault, type FaultKind, type FaultSeverity } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { noResult } from "./check-faults.ts";
import { toFinding } from "./judgement.ts";
import type { Probe } from "./probe.ts";
import { watchedProbe } from "./watched-probe.ts";

const slow = (disk: string, severity: FaultSeverity = "warning"): Fault =>
  createFault("disk_slow", `disk:${disk}`, `Disk ${disk} is slow`, { severity });
const of = (kind: FaultKind): Fault => createFault(kind, "node", kind);
const unread = noResult("disk:c", "no answer from c");

type Run = readonly Fault[] | "unknown" | "not_applicable";

interface Setting extends Partial<Pick<Probe, "confirmRuns" | "isSaidOutright">> {
  readonly openBefore?: readonly Fault[];
  readonly isLate?: boolean;
  /** Between two runs. */
  readonly seconds?: number;
}

/** What a check that sees these faults, one run after the other, passes on. */
async function passedOnBy(
  { openBefore = [], isLate = false, seconds = 15, ...parts }: Setting,
  ...runs: readonly Run[]
) {
  const left = [...runs];
  let now = 1_800_000_000;
  const probe: Probe = {
    name: "disk-io",
    title: "",
    reads: "",
    intervalSeconds: 1,
    timeoutSeconds: 1,
    rules: [],
    cost: "",
    ...parts,
    run: async () => {
      const next = left.shift() ?? [];
      const judgement =
        typeof next === "string"
          ? { faults: [], absence: next, reason: "no response" }
          : { faults: next, reason: "fine" };
      return toFinding("disk-io", "", judgement, now, now);
    },
  };
  const watched = watchedProbe(probe, {
    nowSeconds: () => now,
    openBefore,
    wasLateSince: () => isLate,
  });
  const outcomes = [];
  for (const _ of runs) {
    outcomes.push(await watched.run());
    now += seconds;
  }
  return outcomes;
}

const passedOn = (...runs: readonly Run[]) => passedOnBy({}, ...runs);

const severities = (outcomes: Awaited<ReturnType<typeof passedOn>>): string[] =>
  outcomes.map(({ faults }) => faults.map(({ subject, severity }) => `${subject} ${severity}`).join(", "));

describe("a fault", () => {
  it("has severity info until a second look in a row has seen it, also right after a start", async () => {
    const outcomes = await passedOn([slow("a")], [], [slow("a")], [slow("a")]);
    expect(severities(outcomes)).toEqual(["disk:a info", "", "disk:a info", "disk:a warning"]);
    expect(outcomes.map(({ report }) => report.state)).toEqual(["healthy", "healthy", "healthy", "degraded"]);
    expect(outcomes[0]?.report).toMatchObject({ reason: "Disk a is slow", details: { seen: "degraded" } });
    expect(outcomes[0]?.faults[0]?.evidence).toBe("Awaiting confirmation: seen in 1 of 2 consecutive runs");
  });

  it("goes on at once where it was open before a restart, and one that was not confirmed does not", async () => {
    const openBefore = [slow("a"), slow("b", "info")];
    const [first] = await passedOnBy({ openBefore }, [slow("a"), slow("b")]);
    expect(severities(first === undefined ? [] : [first])).toEqual(["disk:a warning, disk:b info"]);
  });

  it("counts after as many looks as its kind or the user's own check needs", async () => {
    const held = of("gpu_memory_held");
    expect(severities(await passedOn([held], [held], [held]))).toEqual([
      "node info",
      "node info",
      "node warning",
    ]);
    expect(severities(await passedOn([of("gpu_broken")]))).toEqual(["node critical"]);
    expect(severities(await passedOnBy({ confirmRuns: 1 }, [held]))).toEqual(["node warning"]);
  });

  it("counts at once where the kernel said it, and is an alert after the time of its severity", async () => {
    const [outcome] = await passedOnBy({ isSaidOutright: () => true }, [of("gpu_lost")]);
    expect(outcome?.faults).toMatchObject([{ severity: "critical", alertAfterSeconds: 10 }]);
    expect(outcome?.lookAgainSeconds).toBeUndefined();
  });

  it("counts at once, and is an alert at once, when it comes for the third time within 10 minutes", async () => {
    const lost = [of("gpu_lost")];
    const soon = await passedOnBy({ seconds: 100 }, lost, [], lost, [], lost, lost);
    expect(severities(soon)).toEqual(["node info", "", "node info", "", "node critical", "node critical"]);
    expect(soon.at(-1)?.faults[0]?.alertAfterSeconds).toBe(0);
    expect(severities(await passedOnBy({ seconds: 200 }, lost, [], lost, [], lost)).at(-1)).toBe("node info");
  });

  it("that comes and goes with the load does not count for coming often", async () => {
    const busy = [slow("a")];
    expect(severities(await passedOn(busy, [], busy, [], busy, [], busy)).at(-1)).toBe("disk:a info");
  });

  it("of a kind that comes and goes stays until two looks in a row have not seen it", async () => {
    const seconds = 150;
    const runs = [[slow("a")], [slow("a")], [], [slow("a")], [], [], []];
    const outcomes = await passedOnBy({ seconds }, ...runs);
    expect(severities(outcomes).slice(1)).toEqual([
      "disk:a warning",
      "disk:a warning",
      "disk:a warning",
      "disk:a warning",
      "",
      "",
    ]);
    expect(outcomes[2]?.report).toMatchObject({ reason: "Disk a is slow", details: { seen: "healthy" } });
    expect(outcomes[5]?.report).toMatchObject({ state: "healthy", reason: "fine", details: {} });
  });

  it("that is no alert yet ends with the first look that has not seen it", async () => {
    const outcomes = await passedOn([slow("a")], [slow("a")], [], [slow("a")]);
    expect(severities(outcomes).slice(1)).toEqual(["disk:a warning", "", "disk:a info"]);
  });

  it("keeps its severity until a worse or a better one is confirmed", async () => {
    const worse = [slow("a", "critical")];
    const openBefore = [slow("a")];
    const outcomes = await passedOnBy({ openBefore }, worse, worse, [slow("a")], [slow("a")]);
    expect(severities(outcomes)).toEqual([
      "disk:a warning",
      "disk:a critical",
      "disk:a critical",
      "disk:a warning",
    ]);
  });
});

describe("the next look", () => {
  const waits = async (setting: Setting, ...runs: readonly Run[]) =>
    (await passedOnBy(setting, ...runs)).map(({ lookAgainSeconds }) => lookAgainSeconds);

  it("comes soon while a fault is not confirmed, and right before it is an alert", async () => {
    const lost = [of("gpu_lost")];
    expect(await waits({ seconds: 5 }, lost, lost, [])).toEqual([5, 52, undefined]);
    expect(await waits({ seconds: 57 }, lost, lost)).toEqual([5, undefined]);
  });

  it("has its usual time where nothing is wrong, or only what counts as info", async () => {
    expect(await waits({}, [], [of("gpu_program_error")])).toEqual([undefined, undefined]);
  });
});

describe("a check that gives no result", () => {
  it("neither confirms a fault nor ends it", async () => {
    const outcomes = await passedOn([slow("a")], "unknown", [slow("a")], "unknown", [slow("a")]);
    expect(severities(outcomes)).toEqual([
      "disk:a info",
      "check:disk-io info",
      "disk:a warning",
      "check:disk-io info",
      "disk:a warning",
    ]);
    expect(outcomes[1]?.report).toMatchObject({ state: "unknown", reason: "no response" });
  });

  it("while the agent itself is late says nothing of the host, and looks again soon", async () => {
    const [whole] = await passedOnBy({ isLate: true }, "unknown");
    const reason = "The check timed out because the agent was overloaded. It will be retried shortly.";
    expect(whole).toMatchObject({ faults: [], lookAgainSeconds: 15, report: { state: "unknown", reason } });
    const late = await passedOnBy({ isLate: true, openBefore: [slow("c")] }, [unread, slow("a")]);
    expect(severities(late)).toEqual(["disk:c warning, disk:a info"]);
  });

  it("for a part keeps only the faults of that part", async () => {
    const openBefore = [slow("a"), slow("c")];
    const outcomes = await passedOnBy({ openBefore }, [unread], [unread]);
    expect(severities(outcomes)).toEqual([
      "disk:a warning, disk:c warning, disk:c info",
      "disk:c warning, disk:c warning",
    ]);
  });

  it("because its part is not there any more ends all its faults", async () => {
    const outcomes = await passedOnBy({ openBefore: [slow("a")] }, "not_applicable", [slow("a")]);
    expect(severities(outcomes)).toEqual(["", "disk:a info"]);
  });
});

it("A check that got no answer says itself when it is asked again", async () => {
  const judgement = { faults: [], absence: "unknown", reason: "no response" } as const;
  const run = async () => ({ ...toFinding("gpu", "", judgement, 0, 0), lookAgainSeconds: 22 });
  const probe = { name: "gpu", timeoutSeconds: 1, run } as unknown as Probe;
  expect((await watchedProbe(probe, { nowSeconds: () => 0 }).run()).lookAgainSeconds).toBe(22);
});

it("A fault that is held although the run did not find it is named as unseen, also where it has become a warning", async () => {
  const hot = of("gpu_overheating");
  const warm = { ...hot, severity: "warning" } as const;
  const outcomes = await passedOnBy({ openBefore: [hot] }, [hot], [], [hot], [warm], "unknown");
  expect(outcomes.map(({ unseenFaults = [] }) => unseenFaults.length)).toEqual([0, 1, 0, 1, 0]);
});
