import type { ElectionMessage } from "@ringrift/protocol";
import type { EventQueue } from "./event-queue.ts";
import type { Network } from "./network.ts";
import type { Packet } from "./packet.ts";
import type { SeededRandom } from "./seeded-random.ts";
import type { SimulatedClock } from "./simulated-clock.ts";
import type { SimulatedReceiver } from "./simulated-receiver.ts";
import type { SimulatedVoter } from "./simulated-voter.ts";

/** What faults act upon. */
export interface FaultTargets {
  readonly voters: readonly SimulatedVoter[];
  /** The voters that may have faults: all, or a minority without the leader. */
  readonly exposed: readonly SimulatedVoter[];
  readonly clocks: ReadonlyMap<string, SimulatedClock>;
  readonly receivers: readonly SimulatedReceiver[];
  readonly network: Network<Packet>;
  readonly queue: EventQueue;
  readonly random: SeededRandom;
  /** When all faults end, milliseconds of virtual time. */
  readonly endsAt: number;
  readonly log: (text: () => string) => void;
  readonly setSlowDisks: (slow: boolean) => void;
  /** Whether the schedule promises to outlast a torn vote file, and the loss of this disk, now. */
  readonly mayTear: () => boolean;
  readonly mayWipe: (voter: SimulatedVoter) => boolean;
  /** A sender outside the configuration sends a message to a voter. */
  readonly intrude: (from: string, voter: SimulatedVoter, message: ElectionMessage) => void;
}

/** One kind of trouble; each call makes one instance of it, drawn from the seed. */
export type Fault = (targets: FaultTargets) => void;

const crash: Fault = (targets) => {
  const { exposed, random, log, mayTear } = targets;
  const voter = random.pick(exposed);
  if (!voter.exists()) return;
  const outcome = mayTear() && random.chance(0.1) ? "torn" : random.chance(0.5) ? "new" : "old";
  voter.crash(outcome);
  log(() => `${voter.id} crashes${voter.broken() ? " and its vote file is torn: it votes no more" : ""}`);
  goesDown(targets, voter);
};

/** A data directory is lost. */
export const wipe: Fault = (targets) => {
  const voter = targets.random.pick(targets.exposed);
  if (targets.mayWipe(voter)) loseDisk(targets, voter);
};

/** One voter misses the leader's next writes. Then another, which has them, loses its disk. */
const wipeHolder: Fault = (targets) => {
  const { voters, network, queue, random, log } = targets;
  const leader = voters.find((voter) => voter.holdsLease());
  const others = voters.filter((voter) => voter !== leader && leader?.state()?.voters.includes(voter.id));
  if (leader === undefined || others.length < 2) return;
  const behind = random.pick(others);
  const holder = random.pick(others.filter((voter) => voter !== behind));
  log(() => `cut: ${leader.id} no longer reaches ${behind.id}`);
  network.cut(leader.id, behind.id);
  const at = queue.now() + random.between(200, 900);
  if (at < targets.endsAt) queue.add(at, () => targets.mayWipe(holder) && loseDisk(targets, holder));
};

/** All servers lose their disks at once, or all but one. */
const wipeMost: Fault = (targets) => {
  const { voters, random } = targets;
  if (voters.some((voter) => voter.broken())) return;
  const spared = random.chance(0.5) ? random.pick(voters) : null;
  for (const voter of voters) if (voter !== spared) loseDisk(targets, voter);
};

export function loseDisk(targets: FaultTargets, voter: SimulatedVoter): void {
  const existed = voter.exists();
  voter.crash("wiped");
  targets.network.forget(voter.id);
  targets.log(() => `${voter.id} loses its disk`);
  if (existed) goesDown(targets, voter);
}

/** The others find out, and later it is started again. */
export function goesDown(
  { voters, network, queue, random }: FaultTargets,
  voter: SimulatedVoter,
  longestMs = 4_000,
): void {
  for (const other of voters) {
    queue.add(queue.now() + random.between(1, 60), () => {
      const refused = !voter.exists() && !network.isCut(other.id, voter.id);
      if (other !== voter) other.give({ type: "link", peer: voter.id, up: false, refused });
    });
  }
  queue.add(queue.now() + random.between(20, longestMs), () => start(voter, voters));
}

/** Starts a stopped voter, and the others see its link again. */
export function start(voter: SimulatedVoter, voters: readonly SimulatedVoter[]): void {
  if (voter.exists()) return;
  voter.start();
  link(voter, voters);
}

/** Both ends see a link, wherever both processes exist. */
export function link(voter: SimulatedVoter, voters: readonly SimulatedVoter[]): void {
  for (const other of voters) {
    if (other === voter || !other.exists() || !voter.exists()) continue;
    other.give({ type: "link", peer: voter.id, up: true });
    voter.give({ type: "link", peer: other.id, up: true });
  }
}

const pause: Fault = ({ exposed, clocks, queue, random, log }) => {
  const voter = random.pick(exposed);
  if (!voter.running()) return;
  const asleep = random.chance(0.4);
  log(() => `${voter.id} ${asleep ? "sleeps with its machine and its clock" : "freezes"}`);
  voter.pause();
  if (asleep) clocks.get(voter.id)?.sleep();
  queue.add(queue.now() + random.between(50, 5_000), () => {
    log(() => `${voter.id} runs again`);
    clocks.get(voter.id)?.wake();
    voter.resume();
  });
};

const partition: Fault = ({ voters, exposed, network, random, log }) => {
  const inside = new Set(exposed.filter(() => random.chance(0.5)));
  log(() => `partition: ${[...inside].map((voter) => voter.id).join(" ")} | the others`);
  for (const a of voters)
    for (const b of voters) if (inside.has(a) !== inside.has(b)) network.cut(a.id, b.id);
};

const oneWayCut: Fault = ({ voters, exposed, network, random, log }) => {
  const ends = [random.pick(exposed), random.pick(voters)];
  const [from, to] = random.chance(0.5) ? ends : ends.reverse();
  if (from === undefined || to === undefined) return;
  log(() => `cut: ${from.id} no longer reaches ${to.id}`);
  network.cut(from.id, to.id);
};

const deafLeader: Fault = ({ voters, network, log }) => {
  const leader = leaderOf(voters);
  if (leader === undefined) return;
  log(() => `cut: no voter reaches ${leader.id} any more`);
  for (const voter of voters) network.cut(voter.id, leader.id);
};

export const heal: Fault = ({ network, setSlowDisks, log }) => {
  log(() => "network and disks heal");
  network.heal();
  setSlowDisks(false);
};

const storm: Fault = ({ network, random, log }) => {
  log(() => "loss, duplication and delay rise");
  const maxDelayMs = random.between(20, 1_500);
  network.setWeather({ loss: random.between(0, 0.4), duplication: 0.2, maxDelayMs });
};

const clog: Fault = ({ voters, exposed, receivers, network, random, log }) => {
  const [from, to] = [random.pick(exposed), random.pick([...voters, ...receivers])];
  const maxDelayMs = random.between(1_000, 6_000);
  log(() => `clog: from ${from.id} to ${to.id} it takes up to ${maxDelayMs.toFixed(0)} ms`);
  network.clog(from.id, to.id, maxDelayMs);
};

const slowDisks: Fault = ({ setSlowDisks, log }) => {
  log(() => "disks stall");
  setSlowDisks(true);
};

/** All servers crash at once while their disks stall. */
const powerCut: Fault = (targets) => {
  const { voters, queue, random, log } = targets;
  const at = queue.now() + random.between(200, 1_500);
  if (at >= targets.endsAt) return;
  slowDisks(targets);
  queue.add(at, () => {
    log(() => "all servers lose power");
    targets.setSlowDisks(false);
    for (const voter of voters.filter((each) => each.exists())) {
      voter.crash("old");
      goesDown(targets, voter);
    }
  });
};

const transfer: Fault = ({ voters, log }) => {
  log(() => "the leader is asked to hand over");
  leaderOf(voters)?.give({ type: "transfer" });
};

/** A firewall that answers for a healthy host: a wrong refusal must not break any rule. */
const falseRefusal: Fault = ({ voters, log }) => {
  const leader = leaderOf(voters);
  if (leader === undefined) return;
  log(() => `connections to ${leader.id} are refused though it lives`);
  for (const voter of voters)
    if (voter !== leader) voter.give({ type: "link", peer: leader.id, up: false, refused: true });
};

/** The others replace a leader whose lease still runs, and its successor hands over at once. */
const hastyHandOver: Fault = (targets) => {
  const { voters, network, queue, random, log } = targets;
  const old = voters.find((voter) => voter.holdsLease());
  if (old === undefined) return;
  log(() => `cut: ${old.id} is alone, and its successor will hand over`);
  for (const voter of voters) {
    network.cut(old.id, voter.id);
    network.cut(voter.id, old.id);
  }
  falseRefusal(targets);
  queue.add(queue.now() + random.between(100, 400), () =>
    leaderOf(voters.filter((voter) => voter !== old))?.give({ type: "transfer" }),
  );
};

const receiverCrash: Fault = ({ receivers, random }) => random.pick(receivers).crash();

/** A removed voter, an agent, or an echo of the voter itself sends what only voters may send. */
const intruder: Fault = ({ voters, random, intrude, log }) => {
  const voter = random.pick(voters);
  const from = random.pick(["unknown", "agent-1", voter.id]);
  const term = Math.floor(random.between(0, 1e6));
  const message = random.pick<ElectionMessage>([
    { type: "pre_vote_reply", term, granted: false, voterTerm: term },
    { type: "vote", term, transfer: true },
    { type: "vote_reply", term, granted: true, quietMs: 0 },
    { type: "lead", term, sentAt: 0 },
    { type: "lead_reply", term, sentAt: 0 },
    { type: "timeout_now", term },
  ]);
  log(() => `${from} sends ${JSON.stringify(message)} to ${voter.id}`);
  intrude(from, voter, message);
};

const rumour: Fault = ({ voters, network, random, log }) => {
  log(() => "a status names a leader in a far higher epoch");
  const epoch = { generation: 0, term: Math.floor(random.between(1e3, 1e6)) };
  for (const voter of voters)
    network.send("agent-1", voter.id, { kind: "status", epoch, leaderId: "agent-1" });
};

function leaderOf(voters: readonly SimulatedVoter[]): SimulatedVoter | undefined {
  return voters.find((voter) => voter.state()?.role === "leader");
}

/** Faults that keep to the exposed voters. */
export const confinedFaults: readonly Fault[] = [
  crash,
  crash,
  pause,
  pause,
  partition,
  oneWayCut,
  clog,
  heal,
  heal,
  wipe,
  receiverCrash,
  intruder,
  rumour,
];
/** All faults but the loss of several disks at once. */
export const commonFaults: readonly Fault[] = [
  ...confinedFaults,
  clog,
  clog,
  deafLeader,
  storm,
  slowDisks,
  transfer,
  falseRefusal,
  hastyHandOver,
  wipeHolder,
  powerCut,
];
export const allFaults: readonly Fault[] = [...commonFaults, wipeMost];

/** Makes one fault after another until all faults end. */
export function scheduleFaults(targets: FaultTargets, faults: readonly Fault[]): void {
  const { queue, random } = targets;
  const next = queue.now() + random.between(30, 1_600);
  if (next >= targets.endsAt) return;
  queue.add(next, () => {
    random.pick(faults)(targets);
    scheduleFaults(targets, faults);
  });
}
