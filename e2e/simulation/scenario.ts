import * as fc from "fast-check";
import { actions, fabricActions, restartActions, schedulerActions } from "./actions.ts";
import { unmodifiedProblems } from "./world/batch-job.ts";
import { type Effect, jobEffects, reservationEffects } from "./world/environment.ts";
import { shortJobActions } from "./world/short-job-actions.ts";
import type { Setup } from "./world/world.ts";

export interface Step {
  /** Seconds after the previous step, or the effect to wait for, which makes narrow races likely. */
  readonly after: number | Effect["type"];
  readonly action: string;
  readonly [parameter: string]: unknown;
}

export interface Scenario {
  readonly setup: Setup;
  readonly steps: readonly Step[];
  /** How long the run continues after the last step. */
  readonly tailSeconds: number;
}

const plain = { noNullPrototype: true };
const policy = fc.constantFrom("advise", "advise", "act", "repair");
const setup = (servers: readonly number[]): fc.Arbitrary<Setup> =>
  fc.record(
    {
      // From 20 nodes, two can be drained automatically at once.
      nodes: fc.constantFrom(...Array<number>(14).fill(4), 2, 2, 6, 6, 6, 20),
      servers: fc.constantFrom(...servers),
      names: fc.constantFrom("exact", "exact", "exact", "qualified", "lookalike"),
      replicationLagSeconds: fc.constantFrom(0.01, 0.1, 2),
      hasRebootCommand: fc.boolean(),
      scope: fc.constantFrom(
        ...Array<undefined>(7),
        "label: rack=r0",
        "nodes: gpu-b*",
        "label: rack=r1, elsewhere: act",
      ),
      recovery: fc.record(
        {
          gpu_lost: fc.constantFrom("advise", "act", "repair", "repair", "repair", "repair"),
          gpu_needs_reset: policy,
          hardware_error: policy,
          port_down: policy,
        },
        plain,
      ),
    },
    plain,
  );

const soon: fc.Arbitrary<Step["after"]> = fc.oneof(
  fc.nat(70),
  fc.constantFrom<Step["after"]>(0, 1, 5, 15, "notification"),
);
const anyTime = fc.oneof(soon, soon, soon, fc.nat(250), fc.nat(700));
const duringRepair: fc.Arbitrary<Step["after"]> = fc.oneof(
  soon,
  fc.constantFrom<Step["after"]>("drain", "order", "approval", "reboot", "boot", "validation", "undrain"),
  anyTime,
);

/** A name that is listed twice is twice as likely. */
function steps(
  names: string,
  after: fc.Arbitrary<Step["after"]>,
  maxLength: number,
  minLength: number = 0,
): fc.Arbitrary<Step[]> {
  const step = (action: string): fc.Arbitrary<Step> =>
    fc
      .tuple(after, actions[action]?.parameters as fc.Arbitrary<object>)
      .map(([after, parameters]) => ({ after, action, ...parameters }));
  return fc.array(fc.oneof(...names.split(" ").map(step)), { minLength, maxLength, size: "max" });
}

/** The simulated scheduler does not know the jobs of `train`, so they are not combined with repairs. */
const training = ["train", "ownerOutage"];
const all = Object.keys(actions)
  .filter(
    (name) =>
      !training.includes(name) &&
      !(name in { ...fabricActions, ...restartActions, ...schedulerActions, ...shortJobActions }),
  )
  .join(" ");
const faults = "loseGpu loseGpu fault fault fault recover recover recover";
/** The start of a repair, and further steps that nearly all hit the same node. */
const repair = (
  disturbances: string,
  start: string = "loseGpu",
  before: string = "startJob silence hardwareError",
): fc.Arbitrary<Step[]> =>
  fc
    .tuple(steps(before, soon, 2), steps(start, soon, 1, 1), steps(disturbances, duringRepair, 8))
    .map((parts) =>
      parts.flat().map((step) => (step.node === 1 || step.node === 2 ? { ...step, node: 0 } : step)),
    );

const failovers = "crashLeader crashLeader stopLeader electionOutage";
/** A notification is in flight too briefly for random timing. */
const stopWhileNotifying = (steps: Step[]): Step[] =>
  steps.flatMap((step) =>
    step.action === "stopLeader"
      ? [
          { after: step.after, action: "loseGpu", node: 1, component: 0 },
          { ...step, after: "notification" },
        ]
      : step,
  );
const muting = "acknowledge acknowledgeRack silence unsilence";
const absences =
  "fault recover shutDown shutDown shutDownRack cutPower cutPower disconnect depart drain forget toggleRetired";
const whileRepairing = "hardwareError hardwareError fault recover silence cutPower shutDown schedulerOutage";

/** 1,100 s outlast a flapping alert, or a new leader's 10-minute pause and the repair after it. */
function profile(
  steps: fc.Arbitrary<Step[]>,
  servers: readonly number[],
  tails: readonly number[],
): fc.Arbitrary<Scenario> {
  return fc.record({ steps, setup: setup(servers), tailSeconds: fc.constantFrom(...tails) }, plain);
}

/** With every action in every run, the safety limits would stop most repairs, so most runs use a subset. */
export const scenarios: fc.Arbitrary<Scenario> = fc.oneof(
  profile(steps(`${faults} ${failovers} ${all}`, anyTime, 20), [1, 3], [400, 1100]),
  profile(steps(faults, soon, 12), [1], [200]),
  profile(steps(`${faults} ${muting} receiverOutage`, soon, 20), [1], [200, 200, 1100]),
  profile(
    steps(`${faults} ${muting} ${failovers} receiverOutage`, soon, 15).map(stopWhileNotifying),
    [1, 3, 3],
    [200, 200, 1100],
  ),
  profile(steps(`${absences} ${muting}`, anyTime, 12), [1], [420]),
  profile(steps(`${absences} ${failovers}`, anyTime, 10), [1, 3], [420]),
  profile(
    steps("fillDisks fillDisks fillDisks loseGpu fault recover crashLeader", anyTime, 8),
    [3],
    [200, 700],
  ),
  profile(
    steps(
      `${"train ".repeat(8)}ownerOutage receiverOutage acknowledge cutPower disconnect ${failovers}`,
      soon,
      8,
      2,
    ),
    [1, 3],
    [550, 900],
  ),
  profile(
    fc
      .tuple(
        steps("failSwitch", soon, 1, 1),
        steps(`failSwitch loseGpu recover startJob cutPower ${muting} ${failovers}`, anyTime, 5),
      )
      .map((parts) => parts.flat()),
    [1, 3],
    [700, 1100],
  ),
  profile(repair(all), [1, 1, 3], [450]),
  profile(repair(`pause pause pause pause resume resume repair ${failovers}`), [1, 3], [200, 800]),
  profile(
    repair(
      `pause repair cancelRepair drain undrain scontrol ${whileRepairing} ${failovers}`,
      "repair",
      "drain drain pause silence loseGpu startJob hardwareError",
    ),
    [1, 3],
    [450],
  ),
  profile(
    repair(
      `drain drain drain cancelRepair cancelRepair abortValidation scontrol scontrol undrain repair crashLeader`,
      "loseGpu loseGpu loseGpu repair",
      "startJob slowUpdates slowUpdates slowUpdates hardwareError",
    ),
    [1, 3],
    [450],
  ),
  profile(repair(whileRepairing), [1], [450]),
  profile(repair(`${whileRepairing} ${failovers}`), [1, 3], [450, 1100]),
  profile(
    steps("upgradeAgents depart stopLeader stopLeader startJob drain undrain", soon, 8),
    [1, 3],
    [200, 1100],
  ),
);

const leaderLosses = `${failovers} partitionLeader freezeLeader freezeLeader`;
const slurmTrouble = "schedulerOutage stallSlurm slowSlurm";
/** A job, a disturbance at one step of its restart, and others in its wake. */
const restart = (aimed: string, following: string): fc.Arbitrary<Step[]> =>
  fc
    .tuple(
      steps("submit", soon, 1, 1),
      steps(aimed, fc.constantFrom("ownerNotification", ...jobEffects.slice(0, -1)), 1, 1),
      steps(following, fc.oneof(fc.nat(3), soon, fc.constantFrom(...jobEffects)), 3),
    )
    .map((parts) => parts.flat());
const withEligibleHang = (steps: Step[]): Step[] =>
  steps.map((step) =>
    step.action === "submit" ? { ...step, consent: 3, obstacle: null, problem: "hang" } : step,
  );
const aroundRestarts = `submit owner owner owner pause resume cutPower disconnect ${slurmTrouble} ${leaderLosses}`;

export const restartScenarios: fc.Arbitrary<Scenario> = fc
  .tuple(
    fc.oneof(
      profile(restart(leaderLosses, `owner owner pause ${leaderLosses}`), [1, 3, 3], [300]),
      profile(restart("owner owner pause", "owner submit resume"), [1], [300, 700]),
      profile(restart("owner", `owner owner ${leaderLosses}`).map(withEligibleHang), [1, 3], [300]),
      profile(restart(slurmTrouble, aroundRestarts), [1, 3], [450]),
      profile(steps(`${"submit ".repeat(12)}${aroundRestarts}`, soon, 8, 3), [1, 1, 3], [700]),
    ),
    fc.constantFrom(...Array<"act">(12).fill("act"), "advise", "off"),
  )
  // A short grace period fits several restarts into a run.
  .map(([scenario, requeue]) => ({
    ...scenario,
    setup: { ...scenario.setup, requeue, hangGraceSeconds: 60 },
  }));

const busyScript = fc.record(
  {
    count: fc.constant(1),
    consent: fc.constantFrom(3, 3, 20, 20, 20, 0),
    problem: fc.constantFrom("hang", "hang", "gpuFault", "lostGpuHang", "lostGpuHang", ...unmodifiedProblems),
    hidesExitCode: fc.constantFrom(false, false, false, false, true),
    timeLimitSeconds: fc.constantFrom(undefined, 86_400, 200),
  },
  plain,
);
const everyStep = fc.constantFrom(...reservationEffects, ...reservationEffects, ...jobEffects);
const onBusyCluster = (aimed: string, following: string): fc.Arbitrary<Step[]> =>
  fc
    .tuple(
      steps("submit", soon, 1, 1),
      busyScript,
      steps(aimed, everyStep, 1),
      steps(following, fc.oneof(soon, everyStep), 2),
    )
    .map(([[submit], script, ...others]) => [{ ...(submit as Step), ...script }, ...others.flat()]);

/** Unmodified jobs and reservations, on a cluster with a queue. */
export const busyScenarios: fc.Arbitrary<Scenario> = fc
  .tuple(
    fc.oneof(
      profile(onBusyCluster(leaderLosses, `owner pause ${leaderLosses}`), [1, 3, 3], [450]),
      profile(onBusyCluster("owner owner pause", "owner resume"), [1], [450, 900]),
      profile(onBusyCluster(slurmTrouble, `owner disconnect ${slurmTrouble} ${leaderLosses}`), [1, 3], [450]),
    ),
    fc.record(
      { requeueReservations: fc.constantFrom(true, true, true, false), requeueLimit: fc.constantFrom(2, 5) },
      plain,
    ),
  )
  .map(([scenario, rules]) => ({
    ...scenario,
    setup: { ...scenario.setup, ...rules, requeue: "act", isBusy: true, hangGraceSeconds: 60 },
  }));

const aroundRemovals =
  "removeNodes foreignDrain foreignDrain resumeNodes resumeNodes crashNode schedulerOutage reserveNodes scontrol drain undrain";
const aroundRepairs =
  "acknowledgeNode acknowledgeNode resumeNodes foreignDrain crashScheduler repeatElections loseGpu pause";
const removals = (others: string): fc.Arbitrary<Step[]> =>
  fc
    .tuple(
      steps("removeNodes foreignDrain foreignDrain", soon, 1, 1),
      steps(`${aroundRemovals} ${others}`, fc.nat(400), 6),
    )
    .map((parts) => parts.flat());

/** Nodes that are exposed, out of service or stranded, however that came about. */
export const schedulerScenarios: fc.Arbitrary<Scenario> = fc.oneof(
  profile(removals(`${failovers} repeatElections repeatElections`), [1, 3], [700]),
  profile(removals("acknowledge silence loseGpu upgradeAgents depart startJob"), [1, 3], [700]),
  profile(
    repair(aroundRepairs, "loseGpu", "failUnderLoad failUnderLoad repeatElections startJob"),
    [1, 3, 3],
    [900],
  ),
  profile(
    fc
      .tuple(
        steps("failUnderLoad", soon, 1, 1),
        steps("loseGpu loseGpu repair", soon, 1, 1),
        steps("acknowledgeNode", duringRepair, 2),
        steps("resumeNodes undrain acknowledgeNode drain", fc.integer({ min: 200, max: 700 }), 3, 1),
      )
      .map((parts) => parts.flat().map((step) => ({ ...step, node: 0 }))),
    [1, 3],
    [450],
  ),
  profile(
    steps(
      `${aroundRepairs} ${faults} failSwitch cutPower shutDown startJob removeNodes silence repair`,
      anyTime,
      10,
      3,
    ),
    [1, 3],
    [900],
  ),
);

const aroundFabricTests = `testFabric fixPort undrain scontrol abortValidation repair pause disconnect cutPower schedulerOutage ${leaderLosses}`;

export const fabricScenarios: fc.Arbitrary<Scenario> = profile(
  fc
    .tuple(
      steps("slowPort slowPort slowPort startJob loseGpu", soon, 2, 1),
      steps(aroundFabricTests, fc.oneof(soon, fc.constantFrom("transfer", "transfer", "portFailed")), 4),
    )
    .map(([before, others]) => [
      ...before,
      ...[0, 1].map((node) => ({ after: 0, action: "drain", node, count: 3, reason: "new cables" })),
      { after: 5, action: "testFabric" },
      ...others,
    ]),
  [1, 3, 3],
  [450],
);
