import type { ReceiverRow } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { receiversHeadline } from "./receivers-headline.ts";

it.each([
  [[], "warning", "No notification receivers configured"],
  [["heartbeat works"], "warning", "No notification receivers configured"],
  [["slack unknown"], "unknown", "slack is configured"],
  [["slack works", "email works", "heartbeat works"], "ok", "slack and email are receiving notifications"],
  [["slack off", "alertmanager works"], "ok", "alertmanager is receiving notifications"],
  [["slack works", "email fails"], "warning", "email is not receiving notifications"],
  [["slack off", "alertmanager fails"], "critical", "alertmanager is not receiving notifications"],
  [["a works", "b works", "c works", "d works"], "ok", "4 receivers are receiving notifications"],
])("summarizes the delivery status of %j", (receivers, tone, title) => {
  const rows = receivers.map((text) => text.split(" ")).map(([name, state]) => ({ name, type: name, state }));
  expect(receiversHeadline(rows as ReceiverRow[])).toMatchObject({ tone, title });
});
