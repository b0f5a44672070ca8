import type { AlertRow, LiveNodePage } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { type Mark, marksOf, placeNames } from "./marks.ts";

const axis = { from: 1000, to: 2000 };
const alert = (id: string, since: number, resolvedAt: number | null, more = {}): AlertRow =>
  ({ id, summary: id, severity: "warning", since, resolvedAt, ...more }) as AlertRow;

it("has each fault that was there in this time, once, and ends one where it went away", () => {
  const need = (summary: string, alerts: string[]): unknown => ({
    alerts,
    since: 1990,
    fault: { severity: "critical", summary },
  });
  const page = {
    jobs: [],
    needs: [need("open", ["open"]), need("just seen", [])],
  } as unknown as LiveNodePage;
  const alerts = [
    alert("before", 100, 900),
    alert("into", 500, 1100),
    alert("quiet", 1200, null, { quietSince: 1300 }),
    alert("open", 1900, null),
  ];
  expect(marksOf(page, alerts, axis).map(({ text, to }) => [text, to])).toEqual([
    ["just seen", null],
    ["open", null],
    ["quiet", 1300],
    ["into", 1100],
  ]);
});

it("gives the room for a name to the worst mark, and keeps names on the axis", () => {
  const mark = (key: string, tone: Mark["tone"], from: number): Mark => ({
    key,
    tone,
    from,
    to: null,
    text: key,
  });
  const marks = [mark("hot", "warning", 1980), mark("lost", "critical", 1990), mark("job", "unknown", 1000)];
  expect(Object.fromEntries(placeNames(marks, axis, 0.25))).toEqual({ lost: "before", job: "after" });
});
