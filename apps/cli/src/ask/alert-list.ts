import { RingRiftError } from "@ringrift/protocol";
import { type AlertList, alertListSchema, leaderAnswerSchema } from "@ringrift/protocol/internal";
import { type CommandLine, notice } from "../command-line.ts";
import { type ClientOptions, getAnswer } from "./client.ts";

/** Prefers a server that has a leader, because one that is cut off from the cluster lists the alerts that it saw last. */
export async function fetchAlerts(line: CommandLine, query = ""): Promise<AlertList> {
  const stale: AlertList[] = [];
  const ask = async (server: ClientOptions): Promise<AlertList> => {
    const leader = getAnswer("/v1/leader", leaderAnswerSchema.pick({ leaderId: true }), server).catch(
      () => null,
    );
    const list = await getAnswer(`/v1/alerts${query}`, alertListSchema, server);
    if ((await leader)?.leaderId !== null) return list;
    stale.push(list);
    throw new RingRiftError(`${server.server} has no leader.`, { code: "NOT_NOW" });
  };
  const answer = await line.ask(ask).catch((error: unknown) => {
    if (stale[0] === undefined) throw error;
    notice("warning: No server that responded has a leader, so these alerts may be outdated.");
    return { value: stale[0] };
  });
  return answer.value;
}
