import { deflateRawSync } from "node:zlib";
import type { LeaderView } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { badView } from "../../test/bad-view.ts";
import { deflateView, inflateView, inflating } from "./deflated-view.ts";
import { atOnce, inSlices } from "./slices.ts";

const bytesOf = async (view: LeaderView): Promise<Buffer> => (await deflateView(view)) ?? Buffer.alloc(0);

function piece(list: number, text: string): Buffer {
  const deflated = deflateRawSync(text);
  const header = Buffer.alloc(5, list);
  header.writeUInt32BE(deflated.length, 1);
  return Buffer.concat([header, deflated]);
}

async function withTurns<Result>(work: () => Promise<Result>): Promise<[Result, number]> {
  let turns = 0;
  const count = (): void => {
    turns += 1;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  const result = await work();
  clearImmediate(next);
  return [result, turns];
}

describe("a deflated view", () => {
  it("has all of 10,000 bad nodes, and the event loop turns while it is made and read", async () => {
    const view = badView(10_000, 2);
    const [bytes, deflatingTurns] = await withTurns(() => bytesOf(view));
    const [read, inflatingTurns] = await withTurns(() => inSlices(inflating(bytes, null)));
    expect(read).toEqual({ view, unread: 0 });
    expect(Math.min(deflatingTurns, inflatingTurns)).toBeGreaterThan(1);
  });

  it("adds no optional list that the view lacks", async () => {
    const { recovery, returned, ...partial } = badView(2);
    expect(inflateView(await bytesOf(partial))).toStrictEqual(partial);
  });

  it("is made once for a view, and not at all for one that came deflated", async () => {
    const view = badView(3);
    const bytes = await bytesOf(view);
    expect(await bytesOf(view)).toBe(bytes);
    expect(await bytesOf(inflateView(bytes) as LeaderView)).toBe(bytes);
  });

  it("costs neither side work for lists that have not changed", async () => {
    const view = badView(3);
    let reads = 0;
    const nodes = view.nodes.map((node) => ({ ...node, toJSON: () => ({ ...node, reads: reads++ }) }));
    const before = inflateView(await bytesOf({ ...view, nodes }));
    const next = atOnce(inflating(await bytesOf({ ...view, nodes, alerts: [] }), before));
    expect(reads).toBe(3);
    expect(next?.view.nodes).toBe(before?.nodes);
    expect(next?.view.alerts).toEqual([]);
  });

  it("loses only the node that cannot be read, and says so", async () => {
    const view = badView(3);
    const nodes = view.nodes.map((node, index) => (index === 1 ? { ...node, stoppedSeconds: -1 } : node));
    const read = atOnce(inflating(await bytesOf({ ...view, nodes }), null));
    expect(read).toEqual({ view: { ...view, nodes: nodes.toSpliced(1, 1), omitted: 1 }, unread: 1 });
  });

  it("may have a list of a newer version", async () => {
    const view = badView(1);
    expect(inflateView(Buffer.concat([await bytesOf(view), piece(9, "[1]")]))).toEqual(view);
  });

  it("is refused where it is cut short, no JSON, or beyond a bound", async () => {
    const bytes = await bytesOf(badView(1));
    const long = (mebibytes: number): Buffer => piece(6, `[["a",1]${" ".repeat(mebibytes * 2 ** 20)}]`);
    const withMore = (...pieces: Buffer[]): LeaderView | null =>
      inflateView(Buffer.concat([bytes, ...pieces]));
    expect(inflateView(Buffer.alloc(0))).toBeNull();
    expect(inflateView(bytes.subarray(0, -1))).toBeNull();
    expect(withMore(Buffer.of(2, 0))).toBeNull();
    expect(withMore(piece(2, "[{"))).toBeNull();
    expect(withMore(long(7))).not.toBeNull();
    expect(withMore(long(8))).toBeNull();
    expect(withMore(...Array(37).fill(long(7)))).toBeNull();
    expect(withMore(...Array(4096).fill(long(0)))).toBeNull();
    expect(withMore(piece(6, JSON.stringify(Array(1_000_000).fill(0))))).toBeNull();
  });
});
