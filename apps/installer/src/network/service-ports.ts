import { RingRiftError } from "@ringrift/protocol";
import { configsOf, type Plan, type PlanOptions } from "../plan/plan.ts";
import { readinessProblems } from "../status/service-status.ts";
import { type Service, serviceOf } from "../systemd/services.ts";
import { assertPortsFree } from "./free-ports.ts";

const settingOf = {
  "health-server": { key: "healthServerPort", free: 9790 },
  "node-agent": { key: "agentPort", free: 9791 },
} as const;

/**
 * @param units Null without systemd.
 * @throws RingRiftError if a service would be unable to listen
 */
export async function assertPortsUsable(
  plan: Plan,
  units: readonly Service[] | null,
  { set = [] }: PlanOptions,
): Promise<void> {
  for (const config of configsOf(plan)) {
    const { program, host, port } = config;
    const { key, free } = settingOf[program];
    const nextStep = `To use another port, add \`--set ${key}=${free}\`.`;
    const refuse = (reason: string): RingRiftError =>
      new RingRiftError(`${reason} port ${port}.`, { code: "PORT_NOT_USABLE", nextStep });
    if (plan.server?.port === plan.agent?.port) throw refuse("The server and agent cannot both use");
    if (port < (units === null ? 1 : 1024)) throw refuse("A service cannot use");
    const isRunning = units !== null && serviceOf(program, units).startedAtMs !== null;
    const responds = (await readinessProblems(config)) !== null;
    const isMoved = !responds && set.some((pair) => pair.startsWith(`${key}=`));
    if (!isRunning || isMoved)
      await assertPortsFree(
        [port],
        host,
        responds ? "If `ringrift start` is running, stop it with Ctrl-C." : nextStep,
      );
  }
}
