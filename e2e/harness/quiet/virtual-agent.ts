import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeCondition } from "@ringrift/node-state/internal";
import {
  createProbes,
  createSchedule,
  type Probe,
  type ProbeOutcome,
  type WatchedProbe,
  watchedProbe,
} from "@ringrift/probes";
import { HealthThresholds, type NodeState, type OpenFault } from "@ringrift/protocol";
import { TroubledHost } from "./troubled-host.ts";

/** What an agent reports of its host from a moment on. */
export interface Said {
  readonly state: NodeState;
  readonly faults: readonly OpenFault[];
}

/** What an agent says, with the seconds since something began, and since it ended. */
export interface Diary {
  readonly begun: readonly (readonly [after: number, said: Said])[];
  readonly ended: readonly (readonly [after: number, said: Said])[];
}

interface Happening {
  /** How long it lasts; at least so long where somebody must repair it. */
  readonly seconds: number;
  /** Checks wait for it in real time, so they get less of it. */
  readonly hangs?: true;
  begin(host: TroubledHost): void;
  end(host: TroubledHost): void;
}

const warmUpSeconds = 65;
/** No check runs less often, apart from those of what hardly changes. */
const slowestCheckSeconds = 60;
const mostSeconds = 300;
const beginningSeconds = 3;
/** A busy machine may take its time: only virtual time counts. */
const longTimeoutSeconds = 60;
const shortTimeoutSeconds = 1;
/** The same phase of the checks in each run: they follow the clock. */
const startSeconds = Math.floor(Date.now() / 3_600_000) * 3600;

/**
 * The diary of a real agent's checks on the files of a host, in virtual time.
 *
 * @param phase Seconds by which this comes later between two runs of the checks
 */
export async function keepDiary({ seconds, begin, end, hangs }: Happening, phase: number): Promise<Diary> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-diary-"));
  const agent = new VirtualAgent(
    join(folder, "host"),
    hangs === true ? shortTimeoutSeconds : longTimeoutSeconds,
  );
  try {
    await agent.start();
    await agent.pass(warmUpSeconds + phase);
    begin(agent.host);
    const begun = await agent.pass(seconds);
    end(agent.host);
    const ended = await agent.pass(slowestCheckSeconds);
    for (
      let passed = slowestCheckSeconds;
      !agent.isWell && passed < mostSeconds;
      passed += slowestCheckSeconds
    )
      for (const [after, said] of await agent.pass(slowestCheckSeconds)) ended.push([passed + after, said]);
    return { begun, ended };
  } finally {
    agent.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The checks and the verdict of an agent, for which time passes as fast as they can run. */
class VirtualAgent {
  readonly host: TroubledHost;
  #now = startSeconds;
  readonly #running = new Set<Promise<unknown>>();
  #last = "";
  readonly #checks: readonly { readonly probe: Probe; readonly watched: WatchedProbe }[];
  readonly #schedule: ReturnType<typeof createSchedule<ProbeOutcome>>;
  readonly #timers = new Set<{ readonly at: number; readonly act: () => void }>();
  readonly #condition = new NodeCondition(HealthThresholds);

  constructor(root: string, timeoutSeconds: number) {
    this.host = new TroubledHost(root, "gpu-1", () => this.#now * 1000);
    const nowSeconds = (): number => this.#now;
    const { RINGRIFT_HOST_ROOT, RINGRIFT_NVIDIA_SMI = "", RINGRIFT_KMSG } = this.host.environment();
    const probes = createProbes({
      hostRoot: RINGRIFT_HOST_ROOT ?? "",
      nvidiaSmi: RINGRIFT_NVIDIA_SMI,
      kernelLog: RINGRIFT_KMSG ?? "",
      expectedGpus: this.host.gpus.length,
      timeoutSeconds,
      nowSeconds,
      // The clock is the one thing that is not as on a host.
    }).filter(({ name }) => name !== "clock");
    this.#checks = probes.map((probe) => ({ probe, watched: watchedProbe(probe, { nowSeconds }) }));
    this.#schedule = createSchedule<ProbeOutcome>({
      nodeId: "gpu-1",
      checks: this.#checks.map(({ probe, watched }) => ({
        name: probe.name,
        intervalSeconds: probe.intervalSeconds,
        ...(probe.startsProgram === true ? {} : { phase: "host" }),
        run: async () => {
          const run = watched.run();
          this.#running.add(run);
          return await run.finally(() => this.#running.delete(run));
        },
        lookAgainSeconds: ({ lookAgainSeconds = Number.POSITIVE_INFINITY }) =>
          Math.min(
            lookAgainSeconds,
            this.#condition.lookAgainSeconds(probe.name, probe.keepsInterval) ?? lookAgainSeconds,
          ),
      })),
      onOutcome: (outcome) => this.#take(outcome),
      onError: (error) => {
        throw error;
      },
      timers: {
        nowMs: () => this.#now * 1000,
        after: (delayMs, act) => {
          const timer = { at: this.#now + delayMs / 1000, act };
          this.#timers.add(timer);
          return () => this.#timers.delete(timer);
        },
      },
    });
  }

  get isWell(): boolean {
    return this.#say().state === "healthy";
  }

  async start(): Promise<void> {
    await this.#schedule.start();
  }

  /** @returns what the agent says anew, with the seconds from now on */
  async pass(seconds: number): Promise<[after: number, said: Said][]> {
    const news: [number, Said][] = [];
    const start = this.#now;
    while (this.#now < start + seconds) {
      // The kernel log is read every second, and something is there only at the beginning.
      const isBeginning = this.#now < start + beginningSeconds;
      const next = isBeginning ? 0 : Math.min(start + seconds, ...[...this.#timers].map(({ at }) => at));
      const step = Math.max(1, next - this.#now);
      this.#now += step;
      this.host.tick(step);
      for (const timer of this.#timers) {
        if (timer.at > this.#now) continue;
        this.#timers.delete(timer);
        timer.act();
      }
      for (const { probe, watched } of this.#checks) {
        if (probe.isOutdated?.() === true) this.#schedule.hasten(probe.name);
        const outcome = await watched.poll();
        if (outcome !== null) this.#take(outcome);
      }
      // The end of one check can start the next.
      do {
        await Promise.allSettled(this.#running);
        await new Promise((resolve) => setImmediate(resolve));
      } while (this.#running.size > 0);
      const said = this.#say();
      const text = JSON.stringify([
        said.state,
        said.faults.map(({ kind, subject, severity, signs }) => [kind, subject, severity, signs]),
      ]);
      if (text !== this.#last) news.push([this.#now - start, said]);
      this.#last = text;
    }
    return news;
  }

  stop(): void {
    this.#schedule.stop();
    for (const { probe } of this.#checks) probe.close?.();
  }

  #take({ report, faults, unseenFaults }: ProbeOutcome): void {
    this.#condition.observe({ check: report.check, state: report.state, faults, unseenFaults }, this.#now);
  }

  /** Without what concerns nobody. */
  #say(): Said {
    const faults = this.#condition.faults(this.#now).filter(({ severity }) => severity !== "info");
    return { state: this.#condition.state(this.#now), faults };
  }
}
