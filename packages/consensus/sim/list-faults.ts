import { commonFaults, type Fault, type FaultTargets, goesDown, heal, loseDisk, wipe } from "./faults.ts";
import { askForList, tryToAdd, tryToRemove } from "./operator.ts";
import type { SimulatedVoter } from "./simulated-voter.ts";

// Changes of the list of servers, in good order and in bad, and faults at the worst moment of a change.

/** Calls `act` now and then every `everyMs`, until it returns true, `forMs` have passed or all faults end. */
function repeat(targets: FaultTargets, everyMs: number, forMs: number, act: () => boolean): void {
  const { queue, endsAt } = targets;
  if (forMs < 0 || queue.now() >= endsAt || act()) return;
  queue.add(queue.now() + everyMs, () => repeat(targets, everyMs, forMs - everyMs, act));
}

function leaseHolder({ voters }: FaultTargets): SimulatedVoter | undefined {
  return voters.find((voter) => voter.running() && voter.holdsLease());
}

function isolate({ voters, network }: FaultTargets, inside: readonly string[]): void {
  for (const { id } of voters.filter((voter) => !inside.includes(voter.id))) {
    for (const other of inside) {
      network.cut(id, other);
      network.cut(other, id);
    }
  }
}

/** An operator adds, removes or replaces a server. */
const orderedChange: Fault = (targets) => {
  const { voters, random, log } = targets;
  const [added, removed] = [random.pick(voters).id, random.pick(voters).id];
  const add = (): boolean => tryToAdd(leaseHolder(targets), added);
  const remove = (): boolean => tryToRemove(leaseHolder(targets), removed);
  const steps = random.pick([[add], [add], [remove], [add, remove], [remove, add]]);
  log(
    () => `an operator orders: ${steps.map((step) => (step === add ? `add ${added}` : `remove ${removed}`))}`,
  );
  repeat(targets, 100, 3_000, () => {
    if (steps[0]?.()) steps.shift();
    return steps.length === 0;
  });
};

/** Asks for a list that is one server nearer to `wanted`, and now and then two. */
function stepTowards(
  { voters, random }: FaultTargets,
  voter: SimulatedVoter,
  wanted: readonly string[],
): void {
  const state = voter.state();
  if (state?.role !== "leader") return;
  const ids = voters.map(({ id }) => id);
  const wrong = ids.filter((id) => state.voters.includes(id) !== wanted.includes(id));
  if (wrong.length === 0) return;
  const flipped = [random.pick(wrong), ...(random.chance(0.3) ? [random.pick(wrong)] : [])];
  askForList(
    voter,
    ids.filter((id) => state.voters.includes(id) !== flipped.includes(id)),
  );
}

/** Whoever calls itself leader is asked for one change after another, without a look at who holds what. */
const blindChanges: Fault = (targets) => {
  const { voters, random, log } = targets;
  const share = random.between(0.3, 1);
  const wanted = voters.filter(() => random.chance(share)).map(({ id }) => id);
  log(() => `blind changes towards ${wanted.join(" ")}`);
  repeat(targets, random.between(10, 200), 600, () => {
    for (const voter of voters) stepTowards(targets, voter, wanted);
    return false;
  });
};

/** The network splits in the instant of a change. The leaders of both sides try to make their side the list. */
const splitAtChange: Fault = (targets) => {
  const { voters, random, log } = targets;
  const leader = leaseHolder(targets);
  if (leader === undefined) return;
  const isNear = ({ id }: SimulatedVoter): boolean =>
    id === leader.id || random.chance(leader.state()?.voters.includes(id) ? 0.2 : 0.7);
  const near = voters.filter(isNear).map(({ id }) => id);
  const far = voters.map(({ id }) => id).filter((id) => !near.includes(id));
  log(() => `partition at a change: ${near.join(" ")} | ${far.join(" ")}`);
  isolate(targets, near);
  repeat(targets, random.between(20, 150), 4_000, () => {
    for (const voter of voters) stepTowards(targets, voter, near.includes(voter.id) ? near : far);
    return false;
  });
};

/** A voter misses changes of the list. Then another one loses its disk, and reaches only the one with the old list. */
const wipeBesideOldList: Fault = (targets) => {
  const { voters, network, queue, random, log } = targets;
  const listed = voters.filter(({ id }) => leaseHolder(targets)?.state()?.voters.includes(id));
  const at = queue.now() + random.between(300, 900);
  if (listed.length < 3 || at >= targets.endsAt) return;
  const behind = random.pick(listed.filter((voter) => !voter.holdsLease()));
  const wiped = random.pick(listed.filter((voter) => voter !== behind));
  log(() => `partition: ${behind.id} | the others`);
  isolate(targets, [behind.id]);
  blindChanges(targets);
  queue.add(at, () => {
    if (!targets.mayWipe(wiped)) return;
    loseDisk(targets, wiped);
    log(() => `partition: ${behind.id} ${wiped.id} | the others`);
    network.heal();
    isolate(targets, [behind.id, wiped.id]);
  });
};

/** The leader crashes while its change is on the way to the disk, or to the others. */
const crashAtChange: Fault = (targets) => {
  const { voters, queue, random, log } = targets;
  const leader = leaseHolder(targets);
  if (leader === undefined) return;
  const wanted = voters.filter((voter) => voter === leader || random.chance(0.6)).map(({ id }) => id);
  stepTowards(targets, leader, wanted);
  queue.add(Math.min(targets.endsAt, queue.now() + random.between(0, 10)), () => {
    log(() => `${leader.id} crashes at a change`);
    leader.crash(random.chance(0.7) ? "new" : "old");
    goesDown(targets, leader, Math.min(4_000, targets.endsAt - queue.now()));
  });
};

/** A server stays away for long, as one with a torn vote file does. It returns with an old list. */
const longOutage: Fault = (targets) => {
  const voter = targets.random.pick(targets.voters);
  targets.log(() => `${voter.id} crashes for long`);
  voter.crash("old");
  goesDown(targets, voter, 30_000);
};

/** The first leader has named the cluster on its own disk alone when it crashes. Another one names the cluster again. */
export const crashFirstLeader: Fault = (targets) => {
  repeat(targets, 4, 3_000, () => {
    const leader = targets.voters.find((voter) => voter.state()?.role === "leader");
    if (leader === undefined) return false;
    targets.log(() => `${leader.id} crashes as the first leader`);
    leader.crash("new");
    goesDown(targets, leader, 15_000);
    return true;
  });
};

const changes = [orderedChange, blindChanges, splitAtChange];

/** Changes need a leader, so the network heals more often than in other schedules. */
export const faultsWithChanges: readonly Fault[] = [
  ...commonFaults,
  ...changes,
  ...changes,
  ...changes,
  ...changes,
  crashAtChange,
  crashAtChange,
  longOutage,
  wipeBesideOldList,
  wipeBesideOldList,
  wipe,
  heal,
  heal,
  heal,
  heal,
];
