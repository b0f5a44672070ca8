import { after } from "@ringrift/health-server/test-kit";
import * as fc from "fast-check";
import type { Host } from "./host.ts";
import type { World } from "./world.ts";

const plain = { noNullPrototype: true };
const onNode = fc.record({ node: fc.constantFrom(0, 0, 0, 1) }, plain);
const users = ["ada", "bob", "eve"];

/** A job every 2 s, while the host is in service. */
function runJobs({ scheduler }: World, host: Host, count: number, run: (index: number) => void): void {
  for (let index = 0; index < count; index += 1)
    after(2 * index, () => {
      if (host.schedulerName !== null && host.isPowered && scheduler.drainOf(host) === null) run(index);
    });
}

/** Only the scenarios with failing nodes use these. */
export const shortJobActions = {
  breakNode: {
    parameters: onNode,
    apply: (world: World, { node }: { node: number }) => {
      const { broken, wasBroken } = world.scheduler.shortJobs;
      for (const hosts of [broken, wasBroken]) hosts.add(world.host(node));
    },
  },
  fixNode: {
    parameters: onNode,
    apply: (world: World, { node }: { node: number }) =>
      world.scheduler.shortJobs.broken.delete(world.host(node)),
  },
  breakCluster: {
    parameters: fc.constant({}),
    apply: ({ scheduler }: World) => Object.assign(scheduler.shortJobs, { isClusterBroken: true }),
  },
  /** On the first `count` hosts. The others are busy with long jobs. */
  runShortJobs: {
    parameters: fc.record({ count: fc.constantFrom(2, 20, 20) }, plain),
    apply: (world: World, { count }: { count: number }) => {
      for (const host of world.hosts.slice(0, count))
        runJobs(world, host, 12, (index) => world.scheduler.shortJobs.run(host, users[index % 3] ?? ""));
    },
  },
  runBrokenArray: {
    parameters: onNode,
    apply: (world: World, { node }: { node: number }) => {
      const host = world.host(node);
      runJobs(world, host, 40, () => world.scheduler.shortJobs.run(host, "mallory", true));
    },
  },
};
