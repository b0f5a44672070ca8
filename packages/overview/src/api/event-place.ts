// core: pure
/** A reader who moves to another server goes on so much earlier, since clocks differ. */
const overlapMs = 60_000;

/** Names a place in the stream of one server: `SEQ@SERVER`. */
export function streamId(seq: number, server: string): string {
  return `${seq}@${server}`;
}

/** The place after which a reader goes on who had this event last; null for what is no id. */
export function resumeAfter(id: string, server: string, lastSeq: number): number | null {
  const [, digits, from] = /^(\d{1,15})@(.{1,200})$/.exec(id) ?? [];
  if (digits === undefined) return null;
  const seq = Number(digits);
  return from === server ? placeAfter(seq, lastSeq) : earlier(Math.min(seq, lastSeq));
}

/** The place itself, or an earlier one where it is of another log or of a clock that is ahead. */
export function placeAfter(seq: number, lastSeq: number): number {
  return seq <= lastSeq ? seq : earlier(lastSeq);
}

function earlier(seq: number): number {
  return Math.max(0, seq - overlapMs);
}
