import { RingRiftError } from "@ringrift/protocol";
import { configsOf, type Plan, type Wishes } from "../plan/plan.ts";
import { whatIsMissing } from "../status/service-status.ts";
import { type Service, serviceOf } from "../systemd/services.ts";
import { needFreePorts } from "./free-ports.ts";

const settingOf = {
  "health-server": { key: "healthServerPort", free: 9790 },
  "node-agent": { key: "agentPort", free: 9791 },
} as const;

/**
 * @param units Null where systemd is not to run the programs.
 * @throws RingRiftError where a program could not listen
 */
export async function needPorts(
  plan: Plan,
  units: readonly Service[] | null,
  { set = [] }: Wishes,
): Promise<void> {
  for (const config of configsOf(plan)) {
    const { program, host, port } = config;
    const { key, free } = settingOf[program];
    const nextStep = `To use another port, add \`--set ${key}=${free}\`.`;
    const refuse = (why: string): RingRiftError =>
      new RingRiftError(`${why} port ${port}.`, { code: "PORT_NOT_USABLE", nextStep });
    if (plan.server?.port === plan.agent?.port) throw refuse("The server and agent cannot both use");
    if (port < (units === null ? 1 : 1024)) throw refuse("A service cannot use");
    const runs = units !== null && serviceOf(program, units).startedAtMs !== null;
    const answers = (await whatIsMissing(config)) !== null;
    const isMoved = !answers && set.some((pair) => pair.startsWith(`${key}=`));
    if (!runs || isMoved)
      await needFreePorts(
        [port],
        host,
        answers ? "If `ringrift start` is running, stop it with Ctrl-C." : nextStep,
      );
  }
}
