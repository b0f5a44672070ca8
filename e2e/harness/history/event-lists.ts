import type { ListedEvent } from "@ringrift/protocol";
import type { EventList } from "@ringrift/protocol/internal";
import type { Member } from "../cluster/cluster.ts";

/** Every event that a server has, page by page. */
export async function allEvents({ url }: Pick<Member, "url">): Promise<readonly ListedEvent[]> {
  const all: ListedEvent[] = [];
  for (;;) {
    const answer = await fetch(`${url}/v1/events?after=${all.at(-1)?.seq ?? 0}`);
    const { events } = (await answer.json()) as EventList;
    all.push(...events);
    if (events.length === 0) return all;
  }
}
