import { RingRiftError } from "@ringrift/protocol";
import { needFreePorts } from "../free-ports.ts";
import { whatIsMissing } from "./own-programs.ts";
import { configsOf, type Plan, type Wishes } from "./plan.ts";
import { type Service, serviceOf } from "./services.ts";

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
    const key = program === "node-agent" ? "agentPort" : "healthServerPort";
    const another = `To take another port, add: --set ${key}=${program === "node-agent" ? 9791 : 9790}`;
    const isOfBoth = plan.server?.port === plan.agent?.port;
    if (isOfBoth || port < (units === null ? 1 : 1024))
      throw new RingRiftError(
        isOfBoth ? `Server and agent cannot both have port ${port}.` : `A service cannot have port ${port}.`,
        {
          code: "PORT_NOT_USABLE",
          nextStep: another,
        },
      );
    const runs = units !== null && serviceOf(program, units).startedAtMs !== null;
    const isMoved = set.some((pair) => pair.startsWith(`${key}=`)) && (await whatIsMissing(config)) === null;
    if (!runs || isMoved) await needFreePorts([port], host, another);
  }
}
