import type { Link } from "@ringrift/mesh-link/internal";
import { expect, it } from "vitest";
import { OwnReports } from "./own-reports.ts";

/** Returns a function that sends a report, and returns the form in which the server got it. */
function connect() {
  const forms: string[] = [];
  const sendMessage = (_: unknown, message: string | Buffer): unknown =>
    forms.push(typeof message === "string" ? JSON.parse(message).type : "packed");
  const links = [{ sendMessage } as unknown as Link];
  const reports = new OwnReports({ nodeId: "a", onCut: () => undefined });
  return ({ full = false, reachesAll = true, isReset = false } = {}): string => {
    if (isReset) reports.reset(links[0] as Link);
    reports.send(links, { full, seq: 1, sentAt: 1, version: "1", startedAt: 1, checks: [] }, reachesAll);
    return forms.splice(0).join();
  };
}

it("sends updates from a full report until a reset, unless servers must relay them", () => {
  const send = connect();
  const forms = [
    send(),
    send({ full: true }),
    send(),
    send({ reachesAll: false }),
    send(),
    send({ isReset: true }),
  ];
  expect(forms).toEqual(["packed", "packed", "report_update", "packed", "report_update", "packed"]);
});
