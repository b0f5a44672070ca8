import { join } from "node:path";
import { unmonitoredSources } from "@ringrift/presentation/internal";
import { createHostParts, type ProbeOutcome, runProbe } from "@ringrift/probe-kit";
import type { Judgement } from "@ringrift/probe-kit/internal";
import { createCoverage, toFinding } from "@ringrift/probe-kit/test-kit";
import { judgeGpuMemory, parseSmi } from "@ringrift/probes-gpu/test-kit";
import {
  judgeProcesses,
  judgeRuntimes,
  judgeServices,
  type WatchedHost,
  watchedHost,
} from "@ringrift/probes-host/test-kit";
import { describe, expect, it, onTestFinished } from "vitest";
import type { ProbeOptions } from "./agent-host.ts";
import { createProbes } from "./registry.ts";

const summarize = (outcomes: readonly ProbeOutcome[]) => ({
  states: [...new Set(outcomes.map(({ report }) => report.state))],
  faults: outcomes.flatMap(({ faults }) => faults.map(({ kind }) => kind)),
  notes: unmonitoredSources(outcomes.map(({ report }) => report)),
});
const note = (source: string) => ({ states: ["not_applicable"], faults: [], notes: [source] });
const warning = { faults: ["check_gave_no_result"], notes: [] };

describe("an unreadable kernel log", () => {
  function start(host: WatchedHost, options: Partial<ProbeOptions> = {}) {
    const parts = createHostParts(host.partsFile());
    const nowSeconds = (): number => host.clock.now;
    const files = {
      hostRoot: host.root,
      nvidiaSmi: "/nowhere",
      kernelLogMemory: join(host.root, "log.json"),
    };
    const probes = createProbes({
      ...files,
      expectedGpus: 8,
      allowsSetupNotes: true,
      parts,
      nowSeconds,
      ...options,
    }).filter(({ name }) => name === "xid" || name === "kernel-log");
    onTestFinished(() => {
      for (const probe of probes) probe.close?.();
    });
    return {
      parts,
      run: async () => summarize(await Promise.all(probes.map((probe) => runProbe(probe, nowSeconds)))),
    };
  }

  it("is one note for both checks, at every start", async () => {
    const host = watchedHost();
    expect(await start(host).run()).toEqual(note("kernel log"));
    expect(await start(host).run()).toEqual(note("kernel log"));
  });

  it.each([{ allowsSetupNotes: false }, { kernelLog: "/nowhere" }])(
    "is a warning with %o",
    async (options) => {
      expect(await start(watchedHost(), options).run()).toMatchObject(warning);
    },
  );

  it.each([8, null])(
    "is a warning if it used to work, until that is accepted (%s GPUs)",
    async (expectedGpus) => {
      const host = watchedHost();
      host.write({ "dev/kmsg": "" });
      const first = start(host, { expectedGpus });
      expect(await first.run()).toMatchObject({ faults: [], notes: [] });
      host.remove("dev/kmsg");
      expect(await first.run()).toMatchObject(warning);
      // Earlier releases saved only their position in the log.
      host.remove("parts.json");
      const second = start(host, { expectedGpus });
      expect(await second.run()).toMatchObject(warning);
      await second.parts.accept();
      expect(await second.run()).toEqual(note("kernel log"));
      expect(await start(host, { expectedGpus }).run()).toEqual(note("kernel log"));
    },
  );
});

const { gpus } = parseSmi(
  `<nvidia_smi_log><gpu id="00000000:3B:00.0"><uuid>GPU-1</uuid><fb_memory_usage><used>60000 MiB</used></fb_memory_usage><processes></processes></gpu></nvidia_smi_log>`,
);
const judge = (judgement: Judgement, parts = createHostParts(), allowsNotes = true) =>
  summarize([toFinding("check", "", createCoverage(parts, allowsNotes).apply(judgement), 0, 0)]);

describe.each<[string, string, (isReadable: boolean) => Judgement]>([
  ["GPU processes", "host processes", (seesAll) => judgeGpuMemory(gpus, { seesAll, gone: new Set() })],
  ["other users' processes", "host processes", (sees) => judgeProcesses(new Map(), [], 0, !sees)],
  [
    "the fabric manager",
    "host processes",
    (sees) => judgeServices([{ name: "fm", running: sees || null, isNeeded: true }]),
  ],
  ["a unit's cgroup", "systemd units", (sees) => judgeServices([{ name: "ssh", running: sees || null }])],
  [
    "Docker's socket",
    "container runtime",
    (sees) => judgeRuntimes([{ runtime: "docker", answer: sees ? "alive" : "denied" }]),
  ],
])("no access to %s", (_, source, read) => {
  it("is a note", () => expect(judge(read(false))).toEqual(note(source)));

  it("is a warning for a managed agent", () => {
    expect(judge(read(false), createHostParts(), false)).toMatchObject(warning);
  });

  it("is a warning if it worked before a restart", () => {
    const file = watchedHost().partsFile();
    expect(judge(read(true), createHostParts(file)).notes).toEqual([]);
    expect(judge(read(false), createHostParts(file))).toMatchObject(warning);
  });
});

it("a note does not hide other faults of its check", () => {
  const runtimes = judgeRuntimes([
    { runtime: "docker", answer: "denied" },
    { runtime: "cri-o", answer: "refused" },
  ]);
  expect(judge(runtimes)).toMatchObject({ faults: ["container_runtime_down"], notes: ["container runtime"] });
});

it("hidden processes are a warning when patterns are configured", () => {
  expect(judge(judgeProcesses(new Map(), ["train.py"], 0, true))).toMatchObject(warning);
});
