import type { LogLine } from "./log-line.ts";

/** Other ranks' lines can come in between. */
const maxGapLines = 16;
const maxWriters = 256;

/** Messages whose text is on their writer's next line. */
export interface Continuations<Start> {
  expect(line: LogLine, start: Start): void;
  /** The start of the message that this line continues. */
  take(line: LogLine): Start | undefined;
}

export function createContinuations<Start>(): Continuations<Start> {
  const open = new Map<string, { readonly until: number; readonly start: Start }>();
  return {
    expect({ writer, number }, start) {
      if (open.size >= maxWriters) open.clear();
      open.set(writer, { until: number + maxGapLines, start });
    },
    take({ writer, number, body }) {
      const found = open.get(writer);
      if (found === undefined || !/\w/.test(body)) return undefined;
      open.delete(writer);
      return number <= found.until ? found.start : undefined;
    },
  };
}
