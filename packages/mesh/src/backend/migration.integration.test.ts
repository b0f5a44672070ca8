import { createSeededRandom } from "@ringrift/consensus/test-kit";
import { expect, it } from "vitest";
import { MigrationModel } from "../../test/migration-model.ts";
import { type Backend, eraOf } from "./cluster-state.ts";

const opposite = (backend: Backend): Backend => (backend === "etcd" ? "builtin" : "etcd");

/** Restarts, reversals and partitions at random points. Returns the first violation. */
function run(model: MigrationModel, random: () => number): string | null {
  let target: Backend = "etcd";
  for (let step = 0; step < 400; step += 1) {
    const server = model.servers[Math.floor(random() * model.servers.length)];
    if (server === undefined) continue;
    const reached = model.servers.filter(() => random() < 0.8);
    const action = random();
    const expected = model.acknowledged;
    if (action < 0.04) target = opposite(target);
    else if (action < 0.3) model.restart(server, random() < 0.9 ? target : opposite(target));
    else if (action < 0.9) model.step(server, reached);
    else if ((model.change(reached) ?? expected) !== expected) return `lost a change at step ${step}`;
    if (model.electing("etcd").length > 0 && model.electing("builtin").length > 0)
      return `two leaders at step ${step}`;
  }
  model.migrate(target);
  if (model.electing(target).length < model.servers.length) return `stalled on the way to ${target}`;
  return model.acknowledged === model.change() ? null : "lost a change at the end";
}

it.each([1, 2, 3, 4, 5])(
  "interrupted migrations of %i servers lose nothing and never allow two leaders",
  (count) => {
    const runs = 200;
    let eras = 0;
    for (let seed = 1; seed <= runs; seed += 1) {
      const model = new MigrationModel(count);
      expect(run(model, createSeededRandom(seed).next), `seed ${seed}`).toBeNull();
      eras += Math.max(...model.servers.map(({ state }) => eraOf(state)));
    }
    expect(eras).toBeGreaterThan(2 * runs);
  },
);
