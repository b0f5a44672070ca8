import type { Link } from "@ringrift/mesh-link/internal";
import { expect, it, vi } from "vitest";
import { JobQueries } from "./job-queries.ts";

const query = { job: "7", topic: "end" };
const linkTo = (nodeId: string): Link =>
  ({ peer: { nodeId }, isOpen: true, send: vi.fn(() => true) }) as unknown as Link;

it("queries the leader, and accepts only its reply", async () => {
  const [queries, follower, leader] = [new JobQueries(), linkTo("a"), linkTo("b")];
  const reply = queries.send(query, [follower, leader], "b", 0);
  queries.settle(follower, 0, ["COMPLETED"]);
  queries.settle(leader, 0, ["FAILED"]);
  expect(await reply).toEqual(["FAILED"]);
});

it("is unavailable without a server", async () => {
  expect(await new JobQueries().send(query, [], "a", 0)).toBe("unavailable");
});

it.each([
  [false, 1, "busy"],
  [true, 60_000, "unavailable"],
])("with isOpen=%s after %i ms, the reply is %s", async (isOpen, now, expected) => {
  const [queries, link] = [new JobQueries(), linkTo("a")];
  const reply = queries.send(query, [link], null, 0);
  Object.assign(link, { isOpen });
  queries.tick(now);
  expect(await reply).toBe(expected);
});
