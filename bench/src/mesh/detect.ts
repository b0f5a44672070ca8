import { type Cluster, type Member, startCluster } from "@ringrift/e2e/cluster";
import { Observers } from "@ringrift/e2e/observers";
import { type Figure, median } from "../figure.ts";
import { anyMoment, heartbeatEnv, Moment, runsPerFigure, versionOf } from "../timed.ts";
import { serfDetection } from "./serf.ts";

const serverCount = 3;
/** For each size of cluster. On a slow machine, fewer runs are made. */
const mostSeconds = 125;

/** From a signal to one agent until every other member of the cluster lists it as suspect or down. serf runs at the same time. */
export async function run(): Promise<Figure[]> {
  return [...(await detection(5, "")), ...(await detection(30, "_30_members"))];
}

async function detection(members: number, suffix: string): Promise<Figure[]> {
  console.error(`  ${members} members`);
  const version = versionOf("serf", "version");
  const endAt = performance.now() + mostSeconds * 1000;
  const goesOn = (runs: number): boolean => runs === 0 || (runs < runsPerFigure && performance.now() < endAt);
  const cluster = await startCluster({
    servers: serverCount,
    agents: members - serverCount,
    hostOf: null,
    serverEnv: heartbeatEnv,
    agentEnv: { ...heartbeatEnv, RINGRIFT_LOG_LEVEL: "debug" },
  });
  try {
    const observers = new Observers([...cluster.servers, ...cluster.agents]);
    await observers.everyoneAlive();
    const [ours, killed, frozen] = await Promise.all([
      ownDetection(cluster, observers, goesOn),
      version === null ? [] : serfDetection({ members, network: 1, signal: "SIGKILL", goesOn }),
      version === null ? [] : serfDetection({ members, network: 2, signal: "SIGSTOP", goesOn }),
    ]);
    const figure = (name: string, runs: readonly number[], theirs: readonly number[] | null): Figure => {
      const own = { name: `${name}${suffix}`, unit: "s", value: median(runs), runs };
      if (theirs === null) return { ...own, note: "serf does not report suspect members" };
      if (version === null) return { ...own, note: "serf is not installed" };
      return { ...own, peer: { name: "serf, local profile", version, value: median(theirs) } };
    };
    return [
      figure("agent_sigkill_detect_seconds", ours.killed, killed),
      figure("agent_sigstop_suspect_seconds", ours.suspected, null),
      figure("agent_sigstop_down_seconds", ours.down, frozen),
    ];
  } finally {
    await cluster.stop();
  }
}

/** One agent after the other is frozen, goes on, is killed and starts again. */
async function ownDetection(
  { agents }: Cluster,
  observers: Observers,
  goesOn: (runs: number) => boolean,
): Promise<{ killed: number[]; suspected: number[]; down: number[] }> {
  const killed: number[] = [];
  const suspected: number[] = [];
  const down: number[] = [];
  while (goesOn(killed.length)) {
    const victim = agents[killed.length % agents.length];
    if (victim === undefined) throw new Error("no agent");
    const frozen = await secondsUntilListed(observers, victim, "SIGSTOP");
    suspected.push(frozen.suspect);
    down.push(frozen.down);
    victim.program.process.kill("SIGCONT");
    await observers.everyoneAlive();
    killed.push((await secondsUntilListed(observers, victim, "SIGKILL")).down);
    victim.start();
    observers.listen(victim);
    await observers.everyoneAlive();
  }
  return { killed, suspected, down };
}

async function secondsUntilListed(
  observers: Observers,
  victim: Member,
  signal: NodeJS.Signals,
): Promise<{ suspect: number; down: number }> {
  await anyMoment();
  const suspect = new Moment(`all to suspect ${victim.id}`);
  const down = new Moment(`all to list ${victim.id} as down`);
  observers.onChange = () => {
    if (observers.all(victim, ["suspect", "down"])) suspect.done();
    if (observers.all(victim, ["down"])) down.done();
  };
  const from = performance.now();
  victim.program.process.kill(signal);
  const [suspectAt, downAt] = await Promise.all([suspect.reached, down.reached]);
  return { suspect: (suspectAt - from) / 1000, down: (downAt - from) / 1000 };
}
