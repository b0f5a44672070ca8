import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { type DisconnectedAgent, expiredNodes, hasCrashed } from "./departure-policy.ts";

const refusal = { ...createFault("agent_refused", "node", "wrong key"), ageSeconds: 0 };

it.each<[string, Partial<DisconnectedAgent>, number | null, boolean]>([
  ["an ephemeral node that shut down", { ephemeral: true, link: "left", lastSeenSeconds: 30 }, null, true],
  [
    "an ephemeral node whose agent is restarting",
    { ephemeral: true, link: "left", lastSeenSeconds: 29 },
    null,
    false,
  ],
  ["an ephemeral node that crashed", { ephemeral: true }, null, false],
  ["a permanent node that shut down", { link: "left" }, null, false],
  ["a node that reached the offline limit", {}, 3600, true],
  ["a node below the offline limit", {}, 3601, false],
  ["a node that the servers have not declared down", { link: "suspect" }, 3600, false],
  ["a running agent that is rejected", { refusal }, 3600, false],
])("%s", (_, fields, limit, isForgotten) => {
  const node: DisconnectedAgent = { id: "a", link: "down", lastSeenSeconds: 3600, ...fields };
  expect(expiredNodes([node], limit).has("a")).toBe(isForgotten);
});

it.each([
  ["suspect", [{}], [{}], true],
  ["down", null, [{}], true],
  ["left", [{}], [{}], false],
  ["down", [], [{}], false],
  ["down", null, [], false],
])("a node that is %s with the jobs %j and the GPUs %j has crashed: %s", (link, jobs, gpus, expected) => {
  expect(hasCrashed({ link, jobs, gpus, reportAgeSeconds: 5 } as never)).toBe(expected);
});

it("a server restart does not turn a crash into a planned departure", () => {
  expect(
    hasCrashed({
      id: "a",
      link: "down",
      lastSeenSeconds: 60,
      jobs: null,
      gpus: null,
      reportAgeSeconds: null,
    }),
  ).toBe(true);
});
