import type { NodeHealth } from "@ringrift/protocol";
import { expect, it } from "vitest";
import type { AlertFacts } from "./alert-facts.ts";
import { fault, heard, type Timeline, timeline } from "./alerts.test.kit.ts";

/** The first nodes of 20 have been shut down for 5 minutes. */
const shutDown = (count: number) => (): NodeHealth[] =>
  Array.from({ length: 20 }, (_, index) =>
    index < count
      ? heard(`gpu-${index}`, [fault("node_shut_down", { ageSeconds: 300 })], {
          link: "left",
          state: "offline",
        })
      : heard(`gpu-${index}`),
  );
const groups = ({ alerts }: Timeline): string[] =>
  alerts.flatMap(({ node, summary }) => (node === null ? summary.slice(0, 7) : []));

it.each<[string, Partial<AlertFacts>, string[]]>([
  ["raise one alert", {}, ["3 of 20"]],
  ["raise none during maintenance", { isInMaintenance: () => true }, []],
  ["raise none on a server that is still waiting for its agents", { isSettled: false }, []],
])("three nodes that shut down %s", (_, facts, expected) => {
  const time = timeline();
  time.run(2, shutDown(3), facts);
  expect(groups(time)).toEqual(expected);
});

it.each([
  [false, ["6 of 20"]],
  [true, ["3 of 20", "3 of 20"]],
])("further nodes join the alert unless it is acknowledged or silenced: %s", (isHandled, expected) => {
  const time = timeline();
  time.run(2, shutDown(3));
  const handled = new Set(isHandled ? time.alerts.map(({ id }) => id) : []);
  time.run(2, shutDown(6), { handled: () => handled });
  expect(groups(time)).toEqual(expected);
});
