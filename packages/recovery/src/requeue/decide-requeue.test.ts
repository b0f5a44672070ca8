import type { RequeueIntent } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { clusterObstacle } from "./decide-requeue.ts";

it.each([
  [4, 0, undefined],
  [5, 599, "cluster_limit"],
  [5, 600, undefined],
  [20, 600, "unfinished"],
])("with %i restarts that began %i s ago, the obstacle is %s", (length, age, reason) => {
  const intents = Array.from({ length }, () => ({ at: 1000 }) as RequeueIntent);
  expect(clusterObstacle({ mode: "act" }, false, intents, 1000 + age)?.reason).toBe(reason);
});
