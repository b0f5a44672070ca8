import type { HistoryMessage } from "@ringrift/protocol";
import { type Have, pageOf } from "../core/event-pages.ts";
import type { EventLog } from "../event-log.ts";
import type { Replica } from "./replica.ts";

interface ResponseParts {
  readonly log: EventLog;
  readonly replica: Replica;
  readonly wallSeconds: () => number;
  readonly send: (message: HistoryMessage, to: string) => void;
}

/** Responds to a peer's repair request. After a read error it rejects without the end marker, so the peer retries. */
export async function respond(
  { log, replica, wallSeconds, send }: ResponseParts,
  peer: string,
  { starts, repair }: Have,
): Promise<void> {
  // A full disk can still be read.
  await replica.flush().catch(() => undefined);
  for (const bound of starts.slice(0, -1)) {
    const page = pageOf(bound, log.masked(await replica.eventsAfter(bound)), wallSeconds());
    if (page !== null) send(page, peer);
  }
  const inventory = await replica.inventory(repair?.listBefore ?? 0);
  const end = starts.slice(-1).map((marker) => ({ ...marker, upTo: 0 }));
  send({ type: "have", starts: end, replica: { ...(await replica.load()), ...inventory } }, peer);
}
