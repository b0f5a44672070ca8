import type { KnownStart } from "@ringrift/protocol";
import type { HistoryState, StoredStart } from "@ringrift/protocol/internal";
import type { EventLog } from "../event-log.ts";
import type { EventFetcher } from "./event-fetcher.ts";
import type { PeerRequests, PeerResponse } from "./peer-requests.ts";
import type { Replica } from "./replica.ts";

export interface ComparisonParts {
  readonly log: EventLog;
  readonly replica: Replica;
  readonly requests: PeerRequests;
  readonly fetcher: EventFetcher;
  readonly pause: () => Promise<void>;
}

export interface Comparison {
  readonly peer: string;
  readonly theirs: HistoryState;
  /** Called with the time of the last event of each start that this server lacks. */
  onBehind(time: number): void;
}

/**
 * Copies the events that a peer stores and this server lacks. Rejects if it could not copy all of them.
 *
 * @returns True if the peer never received some of the events that this server has lost.
 */
export async function copyMissing(parts: ComparisonParts, comparison: Comparison): Promise<boolean> {
  const { log, replica, fetcher } = parts;
  const { peer, theirs, onBehind } = comparison;
  const { generation } = replica;
  const own = await replica.flush();
  const reachesFurther = theirs.since < own.since;
  const trimmedBefore = own.isPending || reachesFurther ? 0 : await replica.oldest();
  const held = async (starts: readonly KnownStart[]): Promise<readonly number[]> => {
    await replica.flush();
    if (own.isPending) return await replica.bounds(starts);
    // A repair ended without this peer, so the bounds can hide gaps that it can fill.
    if (reachesFurther) return [];
    const stored = await replica.bounds(starts);
    return starts.map(({ emitter, start }, index) =>
      Math.max(stored[index] ?? 0, log.known.upTo(emitter, start)),
    );
  };
  const verify = ({ replica: current }: PeerResponse, isShort: boolean): void => {
    if (replica.generation !== generation) throw new Error("Events were lost during the comparison.");
    if (isShort || current === undefined || current.since > theirs.since)
      throw new Error(`The history of ${peer} changed during the comparison.`);
  };
  let isOutdated = false;
  for await (const listed of storedPages(parts, peer, verify)) {
    const bounds = await held(listed);
    const starts = listed.filter(
      ({ upTo, time }, index) => upTo > (bounds[index] ?? 0) && time >= trimmedBefore,
    );
    for (const { emitter, start, upTo, time } of starts)
      if (upTo > log.known.upTo(emitter, start)) onBehind(time);
    await fetcher.fetch({ peer, starts, held, verify, includesAll: true });
    isOutdated ||= own.isPending && (await hasGapAfter(parts, listed));
  }
  await replica.flush();
  return isOutdated;
}

async function hasGapAfter(
  { log, replica }: ComparisonParts,
  starts: readonly KnownStart[],
): Promise<boolean> {
  const shorter = starts.filter(({ emitter, start, upTo }) => upTo < log.known.upTo(emitter, start));
  await replica.flush();
  for (const start of shorter)
    if ((await replica.eventsAfter(start))[0]?.number !== start.upTo + 1) return true;
  return false;
}

async function* storedPages(
  { requests, pause }: ComparisonParts,
  peer: string,
  verify: (response: PeerResponse, isShort: boolean) => void,
): AsyncGenerator<readonly StoredStart[]> {
  for (let listBefore: number | null = Number.MAX_SAFE_INTEGER; listBefore !== null; await pause()) {
    const response: PeerResponse = await requests.request(peer, [], { listBefore });
    verify(response, false);
    yield response.replica?.starts ?? [];
    listBefore = response.replica?.next ?? null;
  }
}
