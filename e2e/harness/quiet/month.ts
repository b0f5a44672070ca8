import { now } from "@ringrift/health-server/test-kit";
import { createFault } from "@ringrift/protocol";
import { type SlurmCall, VirtualSlurm } from "@ringrift/recovery/test-kit";
import { type Heard, type RealFault, RealFaults, type Told } from "./real-faults.ts";
import { seededRandom } from "./seeded-random.ts";
import { type HostFault, hostFaults, ordinaryTroubles } from "./troubled-host.ts";
import { type Diary, keepDiary, type Said } from "./virtual-agent.ts";
import { VirtualLeader, type VirtualNode } from "./virtual-leader.ts";

/**
 * How often things happen, on 1,000 nodes in a day. These are assumptions: real faults together come to about 6.5, and there is rather
 * too much ordinary trouble.
 */
const perDay: Readonly<Record<string, number>> = {
  "a GPU is reset between two jobs": 50,
  "an InfiniBand port trains its link again": 10,
  "an NVLink trains again": 5,
  "three programs fail on all GPUs": 2,
  "memory is nearly full": 5,
  "disks and processors are busy": 5,
  "a GPU falls off the bus with Xid 79": 2,
  "8 GPUs fall off the bus with Xid 79 and 154": 0.5,
  "a GPU is lost without an Xid": 0.6,
  "a file system becomes read-only": 0.5,
  "an InfiniBand port stays down": 0.5,
  "nvidia-smi hangs": 0.3,
  "a disk is full": 0.3,
  "a critical daemon is in a crash loop": 0.3,
  "an agent is killed and started again": 5,
  "a virtual machine moves and stands still for 8 s": 5,
  "the switch of a rack is away for 3 s to 20 s": 0.3,
  "20 hosts reboot for maintenance": 1.5,
  "agents are upgraded, 50 at a time": 0.1,
  "all agents are upgraded at once": 0.1,
  "the InfiniBand switch of a rack dies": 0.1,
  "a server is upgraded, and another one leads": 0.3,
  "a host dies": 1.4,
  "a rack dies": 0.1,
};

/** Faults that no file of a host can show, as an agent reports them. A disk is looked at once in a minute, and must be full for another one. */
const reportedFaults = {
  "a disk is full": {
    kinds: /^disk_full$/,
    withinSeconds: 125,
    fault: createFault("disk_full", "mount:/scratch", "/scratch is full"),
    foundAfter: [1, 30, 60],
  },
  "a critical daemon is in a crash loop": {
    kinds: /^daemon_crash_loop$/,
    withinSeconds: 15,
    fault: createFault("daemon_crash_loop", "daemon:trainer", "trainer crashed 5 times", {
      severity: "critical",
    }),
    foundAfter: [1],
  },
};
const realFaults: Readonly<Record<string, Pick<HostFault, "kinds" | "withinSeconds">>> = {
  ...hostFaults,
  ...reportedFaults,
};

interface MonthPlan {
  /** The same one gives the same month. */
  readonly seed: number;
  readonly nodes?: number;
  readonly days?: number;
  readonly onDay?: (day: number) => void;
}

/** Captured before the virtual clock replaces it. */
const realSetImmediate = setImmediate;
/** Where the virtual clock starts. */
const startSeconds = 1_800_000_000;
const daySeconds = 86_400;
const nodesOfRack = 20;
const runsOfCheckSeconds = 30;
const phaseSeconds = 6;
const repairSeconds = 3600;
/** What an agent finds later than this after people should have heard of it is as good as never. */
const lateSeconds = 30;
const portDown = "an InfiniBand port stays down";
const healthy: Said = { state: "healthy", faults: [] };

/** What happened in a month. */
export interface Month extends Heard {
  /** Nodes that lost a GPU and went on getting jobs. */
  readonly undrained: readonly string[];
  /** Nodes without a fault of their own that got no jobs. */
  readonly drainedWell: readonly string[];
}

/** Nodes with ordinary trouble and some real faults, in virtual time: the checks of the agents, and all that the leader decides. */
export async function runMonth({ seed, nodes = 1000, days = 30, onDay }: MonthPlan): Promise<Month> {
  const diaries = await keepDiaries();
  const month = new RunningMonth(seed, nodes, diaries);
  try {
    month.plan(days);
    return await month.run(onDay);
  } finally {
    await month.stop();
  }
}

async function keepDiaries(): Promise<ReadonlyMap<string, readonly Diary[]>> {
  const diaries = new Map<string, readonly Diary[]>();
  for (const [name, trouble] of Object.entries({ ...ordinaryTroubles, ...hostFaults })) {
    const seconds = "seconds" in trouble ? trouble.seconds : trouble.withinSeconds + lateSeconds;
    const phases = Array.from(
      { length: runsOfCheckSeconds / phaseSeconds },
      (_, index) => index * phaseSeconds,
    );
    diaries.set(name, await Promise.all(phases.map((phase) => keepDiary({ ...trouble, seconds }, phase))));
  }
  for (const [name, { fault, foundAfter }] of Object.entries(reportedFaults)) {
    const said: Said = { state: "degraded", faults: [{ ...fault, ageSeconds: 0 }] };
    diaries.set(
      name,
      foundAfter.map((after) => ({ begun: [[after, said]], ended: [[after, healthy]] })),
    );
  }
  return diaries;
}

class RunningMonth {
  readonly #random: () => number;
  readonly #nodes: readonly VirtualNode[];
  readonly #diaries: ReadonlyMap<string, readonly Diary[]>;
  readonly #leader: VirtualLeader;
  readonly #slurm: VirtualSlurm;
  readonly #faults = new RealFaults();
  readonly #events: { readonly at: number; readonly act: () => void }[] = [];
  /** What happened last to each node, and until when nothing else does. */
  readonly #last = new Map<string, { readonly what: string; readonly until: number }>();
  readonly #heard = { falseAlerts: [] as string[], falseMessages: [] as string[], pauses: [] as string[] };
  #lastOfAll = "";

  constructor(seed: number, nodes: number, diaries: ReadonlyMap<string, readonly Diary[]>) {
    this.#random = seededRandom(seed);
    this.#diaries = diaries;
    this.#nodes = Array.from({ length: nodes }, (_, index) => ({
      id: `gpu-${String(index).padStart(5, "0")}`,
      rack: `r${Math.floor(index / nodesOfRack)}`,
      said: healthy,
      isStarting: false,
      startedAt: startSeconds - daySeconds,
      reportedAt: 0,
      away: null,
    }));
    const describe = ({ node, kind }: Told): string => `${kind} after "${this.#causeOf(node)}"`;
    this.#slurm = new VirtualSlurm(
      this.#nodes.map(({ id }) => id),
      now,
    );
    const listener = {
      alert: (told: Told) => {
        if (!this.#faults.takeAlert(told)) this.#heard.falseAlerts.push(describe(told));
      },
      message: (told: Told) => {
        if (!this.#faults.explain(told)) this.#heard.falseMessages.push(describe(told));
      },
      pause: (reasons: readonly string[]) =>
        this.#heard.pauses.push(`${reasons.join(", ")} after "${this.#lastOfAll}"`),
    };
    this.#leader = new VirtualLeader(this.#nodes, listener, this.#slurm);
  }

  plan(days: number): void {
    for (const name of new Set([...this.#diaries.keys(), ...Object.keys(perDay)])) {
      const rate = perDay[name];
      if (rate === undefined) throw new Error(`Nobody knows how often this happens: ${name}`);
      const count = Math.ceil((rate * days * this.#nodes.length) / 1000);
      for (let index = 0; index < count; index += 1)
        this.#at(startSeconds + 600 + this.#random() * (days * daySeconds - 600), () => this.#begin(name));
    }
  }

  async run(onDay: (day: number) => void = () => undefined): Promise<Month> {
    let day = 0;
    for (;;) {
      const nextAt = this.#events[0]?.at ?? Number.POSITIVE_INFINITY;
      const wake: number = Math.min(nextAt, now() + (this.#leader.nextStep() ?? Number.POSITIVE_INFINITY));
      if (wake === Number.POSITIVE_INFINITY) break;
      // The clock counts whole milliseconds.
      await this.#leader.step(Math.max(0.002, wake - now()), () => {
        while ((this.#events[0]?.at ?? Number.POSITIVE_INFINITY) <= wake) this.#events.shift()?.act();
      });
      if ((now() - startSeconds) / daySeconds < day) continue;
      onDay(day);
      day += 1;
      await new Promise((resolve) => realSetImmediate(resolve));
    }
    return { ...this.#heard, late: this.#faults.late(), faults: this.#faults.all, ...this.#drained() };
  }

  stop(): Promise<void> {
    return this.#leader.stop();
  }

  #drained(): Pick<Month, "undrained" | "drainedWell"> {
    const drains = this.#slurm.calls.filter(({ act }) => act === "drain");
    const lost = this.#faults.all.filter(({ name }) => name.includes("GPU"));
    const isOf = (call: SlurmCall, { nodes, from, until = call.at }: RealFault): boolean =>
      nodes.includes(call.node ?? "") && call.at >= from && call.at <= until;
    return {
      undrained: lost
        .filter((fault) => !drains.some((call) => isOf(call, fault)))
        .map(
          ({ name, nodes, from }) =>
            `${nodes[0]}: ${name}, day ${Math.floor((from - startSeconds) / daySeconds)}`,
        ),
      drainedWell: drains
        // What many nodes share is no fault of theirs.
        .filter((call) => !this.#faults.all.some((fault) => fault.nodes.length === 1 && isOf(call, fault)))
        .map(({ node }) => `${node} after "${this.#causeOf(node)}"`),
    };
  }

  #at(at: number, act: () => void): void {
    let [low, high] = [0, this.#events.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#events[middle]?.at ?? 0) <= at) low = middle + 1;
      else high = middle;
    }
    this.#events.splice(low, 0, { at, act });
  }

  #after(seconds: number, act: () => void): void {
    this.#at(now() + seconds, act);
  }

  #begin(name: string): void {
    const diaries = this.#diaries.get(name);
    if (diaries !== undefined) this.#replay(name, diaries);
    else this.#beginOfMany(name);
  }

  /** What happens to agents, hosts, racks and servers as a whole. */
  #beginOfMany(name: string): void {
    const between = (low: number, high: number): number => low + this.#random() * (high - low);
    const all = this.#nodes.length;
    const happen: Readonly<Record<string, () => void>> = {
      "an agent is killed and started again": () => this.#leave(name, this.#some(1), "killed", 2),
      "a virtual machine moves and stands still for 8 s": () => this.#leave(name, this.#some(1), "silent", 8),
      "the switch of a rack is away for 3 s to 20 s": () =>
        this.#leave(name, this.#some(nodesOfRack), "silent", between(3, 20)),
      "20 hosts reboot for maintenance": () => this.#leave(name, this.#some(20), "left", between(300, 800)),
      "all agents are upgraded at once": () => this.#leave(name, this.#some(all), "left", 5),
      "agents are upgraded, 50 at a time": () => {
        for (let from = 0; from < all; from += 50)
          this.#after(from * 2, () => this.#leave(name, this.#some(50, from), "left", 5));
      },
      "a server is upgraded, and another one leads": () => {
        this.#lastOfAll = name;
        this.#leader.change(between(10, 600));
      },
      "the InfiniBand switch of a rack dies": () =>
        this.#replay(name, this.#diaries.get(portDown) ?? [], this.#some(nodesOfRack)),
      "a host dies": () => this.#die(name, this.#some(1), 20),
      "a rack dies": () => this.#die(name, this.#some(nodesOfRack), 30),
    };
    happen[name]?.();
  }

  /** Lets a node say what a real agent said when the same happened to its host. */
  #replay(name: string, diaries: readonly Diary[], nodes = this.#some(1)): void {
    const diary = diaries[Math.floor(this.#random() * diaries.length)];
    if (nodes.length === 0 || diary === undefined) return;
    const fault = realFaults[name] ?? (nodes.length > 1 ? realFaults[portDown] : undefined);
    const seconds = ordinaryTroubles[name]?.seconds ?? repairSeconds;
    const overSeconds = seconds + (diary.ended.at(-1)?.[0] ?? 0) + 60;
    this.#note(name, nodes, overSeconds);
    if (fault !== undefined) {
      const { kinds, withinSeconds } = fault;
      const until = now() + overSeconds;
      this.#faults.begin({
        name,
        nodes: nodes.map(({ id }) => id),
        // An alert for a single node of the rack counts as a false one.
        kinds: nodes.length > 1 ? /^shared_fault$/ : kinds,
        withinSeconds,
        from: now(),
        until,
      });
    }
    const say = (said: Said): void => {
      for (const node of nodes) {
        node.said = said;
        this.#leader.report(node);
      }
    };
    for (const [after, said] of diary.begun) this.#after(after, () => say(said));
    for (const [after, said] of diary.ended) this.#after(seconds + after, () => say(said));
    // Somebody clears what would stay for a week.
    if (diary.ended.at(-1)?.[1].state !== "healthy" && diary.begun.length > 0)
      this.#after(daySeconds, () => say(healthy));
  }

  #die(name: string, nodes: readonly VirtualNode[], withinSeconds: number): void {
    if (nodes.length === 0) return;
    const [from, until] = [now(), now() + repairSeconds + 60];
    this.#faults.begin({
      name,
      nodes: nodes.map(({ id }) => id),
      kinds: /^node/,
      withinSeconds,
      from,
      until,
    });
    this.#leave(name, nodes, "silent", repairSeconds);
  }

  /** No server hears these nodes for some time. After a silence the same agent goes on, else it starts again. */
  #leave(
    name: string,
    nodes: readonly VirtualNode[],
    how: NonNullable<VirtualNode["away"]>["how"],
    seconds: number,
  ): void {
    this.#note(name, nodes, seconds + 60);
    for (const node of nodes) {
      node.away = { since: now(), how };
      // Not all in the same moment.
      this.#after(seconds + Math.floor(this.#random() * 4) / 4, () => {
        node.away = null;
        if (how !== "silent") {
          node.isStarting = true;
          node.startedAt = now();
          this.#after(2, () => {
            node.isStarting = false;
            this.#leader.report(node);
          });
        }
        this.#leader.report(node);
      });
    }
  }

  /** Nodes side by side to which nothing happens now. */
  #some(
    count: number,
    from = Math.floor((this.#random() * this.#nodes.length) / count) * count,
  ): readonly VirtualNode[] {
    return this.#nodes.slice(from, from + count).filter(({ id }) => (this.#last.get(id)?.until ?? 0) < now());
  }

  #note(what: string, nodes: readonly VirtualNode[], seconds: number): void {
    this.#lastOfAll = what;
    for (const { id } of nodes) this.#last.set(id, { what, until: now() + seconds });
  }

  #causeOf(node: string | null): string {
    return this.#last.get(node ?? "")?.what ?? this.#lastOfAll;
  }
}
