// core: pure
/** A client that switches servers resumes this much earlier, to allow for clock skew. */
const overlapMs = 60_000;

/** Identifies a position in one server's stream: `SEQ@SERVER`. */
export function streamId(seq: number, server: string): string {
  return `${seq}@${server}`;
}

/** The position after which a client with this last event ID resumes; null for an invalid ID. */
export function resumeAfter(id: string, server: string, lastSeq: number): number | null {
  const [, digits, from] = /^(\d{1,15})@(.{1,200})$/.exec(id) ?? [];
  if (digits === undefined) return null;
  const seq = Number(digits);
  return from === server ? positionAfter(seq, lastSeq) : earlier(Math.min(seq, lastSeq));
}

/** Returns `seq`, or an earlier position if it comes from another log or from a clock that is ahead. */
export function positionAfter(seq: number, lastSeq: number): number {
  return seq <= lastSeq ? seq : earlier(lastSeq);
}

function earlier(seq: number): number {
  return Math.max(0, seq - overlapMs);
}
