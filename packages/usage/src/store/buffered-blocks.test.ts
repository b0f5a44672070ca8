import { HistoryError } from "@ringrift/history/internal";
import { expect, it, vi } from "vitest";
import { replicate } from "../index.test.kit.ts";
import { at, memoryStore, node, record, totals } from "../ledger.test.kit.ts";
import { BufferedBlocks } from "./buffered-blocks.ts";

const diskFull = new HistoryError("The disk is full.", { code: "HISTORY_UNAVAILABLE", nextStep: "" });
const nodes = [node("gpu-1")];

function fullServer() {
  const store = memoryStore();
  return {
    store,
    blocks: new BufferedBlocks(store),
    put: vi.spyOn(store, "put").mockRejectedValue(diskFull),
  };
}

it("passes hours that its disk rejects to a peer, and stores them later", async () => {
  const [{ store, blocks, put }, peer] = [fullServer(), memoryStore()];
  await record(blocks, [0, 2.5], nodes);
  await record(blocks, [6], nodes);
  await replicate([blocks, peer], at(6));
  expect(await totals(peer, 6)).toEqual({ free: 48 });
  await expect(blocks.flush()).rejects.toBe(diskFull);
  put.mockRestore();
  await blocks.flush();
  expect(await totals(store, 6)).toEqual({ free: 48 });
});

it("prefers the next leader's records to its buffer", async () => {
  const [{ blocks, put }, peer] = [fullServer(), memoryStore()];
  await record(blocks, [0, 0.25], nodes);
  await record(peer, [0, 0.5], nodes);
  put.mockRestore();
  await replicate([blocks, peer], at(1));
  expect(await blocks.headers()).toEqual(await peer.headers());
});

it("buffers only the latest 24 hours", async () => {
  const { blocks } = fullServer();
  await record(blocks, [0, 30.5], nodes);
  expect((await blocks.headers())[0]?.id).toBe(at(7));
});
