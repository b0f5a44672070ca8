import type { ReceiverRow } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { receiversHeadline } from "./receivers-headline.ts";

it.each([
  [[], "warning", "Nobody gets a message when a GPU fails"],
  [["heartbeat works"], "warning", "Nobody gets a message when a GPU fails"],
  [["slack unknown"], "unknown", "slack is set up"],
  [["slack works", "email works", "heartbeat works"], "ok", "slack and email get messages"],
  [["slack off", "alertmanager works"], "ok", "alertmanager gets messages"],
  [["slack works", "email fails"], "warning", "email gets no messages"],
  [["slack off", "alertmanager fails"], "critical", "alertmanager gets no messages"],
  [["a works", "b works", "c works", "d works"], "ok", "4 receivers get messages"],
])("says of %j whether people hear of a fault", (receivers, tone, title) => {
  const rows = receivers.map((text) => text.split(" ")).map(([name, state]) => ({ name, type: name, state }));
  expect(receiversHeadline(rows as ReceiverRow[])).toMatchObject({ tone, title });
});
