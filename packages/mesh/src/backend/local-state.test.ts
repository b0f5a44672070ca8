import { join } from "node:path";
import { makeUnreadable, scratchDirectory } from "@ringrift/files/test-kit";
import { expect, it, vi } from "vitest";
import { openGeneration } from "../elector/generation.ts";
import { writeBackendFile } from "./backend-file.ts";
import { LocalState } from "./local-state.ts";

it.each(["backend.json", "generation.json"])("does not forget etcd while %s is unreadable", (name) => {
  const dataDir = scratchDirectory();
  if (name === "generation.json") openGeneration(dataDir, "etcd");
  else writeBackendFile(dataDir, { voter: "a", configured: ["a"], state: null, commitment: null });
  const restore = makeUnreadable(join(dataDir, name));
  const state = new LocalState("a", { dataDir, servers: [], log: vi.fn() });
  expect(() => state.load()).toThrow("ELOOP");
  restore();
  state.load();
  expect(state.hasUsedEtcd).toBe(true);
});

it("does not load under an unconfirmed voter ID", () => {
  const confirmSelf = vi.fn().mockImplementationOnce(() => {
    throw new Error("unconfirmed");
  });
  const state = new LocalState("a", { dataDir: scratchDirectory(), servers: [], log: vi.fn(), confirmSelf });
  expect(() => state.load()).toThrow("unconfirmed");
  state.load();
});
