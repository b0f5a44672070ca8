import { expect, it } from "vitest";
import { bar, erasure, print, read, steps, trainerMetrics } from "./output.test.kit.ts";
import { createProgressReader } from "./progress-reader.ts";

const evaluation = steps(0, 30, (step) => `\n${bar(step, 40)}\x1b[A`);
const preparation = bar(0, 59) + bar(59, 59);

it("attributes buffered metrics to the training bar during an evaluation", () => {
  expect(read(preparation + steps(0, 7, bar) + evaluation, trainerMetrics(5, 1.5))).toMatchObject({
    step: 7,
    loss: 1.5,
  });
});

it("accepts a bar that is redrawn at regular steps", () => {
  const printedAt = (...counts: number[]): string => counts.map((count) => erasure + bar(count)).join("");
  expect(read(printedAt(10, 20) + evaluation)).toMatchObject({ step: 20, pauses: 31 });
  expect(read(printedAt(10, 23))).toBeNull();
});

it("accepts only the announced bar after the banner", () => {
  const log = `***** Running training *****\n  Total optimization steps = 1,200\n${preparation}`;
  expect(read(log)).toBeNull();
  expect(read(log + bar(3, 1200))?.step).toBe(3);
});

it("accepts the bar after a traceback or the summary, but not the summary's loss", () => {
  expect(read(`${bar(7)}  File "trainer.py", line 9, in _inner_training_loop\n`)?.step).toBe(7);
  expect(
    read(bar(9, 9) + evaluation, "{'train_runtime': 9.4, 'train_loss': 3.0, 'epoch': 1.0}\n"),
  ).toMatchObject({ step: 9, loss: null });
});

it("follows the training bar at once with a hint, and not the final evaluation", () => {
  const reader = createProgressReader({ isTrainer: () => true });
  reader.push(preparation + bar(0) + bar(2) + evaluation);
  expect(reader.current()?.step).toBe(2);
  reader.push(bar(900) + erasure + bar(900) + evaluation);
  expect(reader.current()?.step).toBe(900);
});

it("counts neither a resumed run's jump nor other nodes' bars", () => {
  expect(read(`***** Running training *****\n${bar(0)}${steps(501, 510, bar).repeat(3)}`)?.advanced).toBe(9);
});

it("tells a hidden NaN from gradient overflow and a real loss of 0, also without a bar", () => {
  const after = (loss: string, gradient: string) =>
    read(trainerMetrics(1, 2) + steps(2, 9, (step) => trainerMetrics(step, loss, gradient)));
  expect(after("'0'", "'nan'")).toMatchObject({ step: null, loss: "NaN", isLossPersistentlyInvalid: true });
  expect(after("1.5", "nan")?.loss).toBe(1.5);
  expect(after("0.0", "0.3")?.loss).toBe(0);
  expect(after("0.0", "nan, 'reward': 1")?.loss).toBe(0);
});

it("does not find one NaN persistent when nodes flush it at different steps", () => {
  const copies = steps(20, 40, (step) => bar(step) + trainerMetrics(20, "nan"));
  expect(read(print.trainer(10).repeat(2) + copies)?.isLossPersistentlyInvalid).toBe(false);
});

it("does not let a buffered loss vouch for a later checkpoint", () => {
  const log = `${print.trainer(1)}${bar(50)}Saving model checkpoint to checkpoint-50\n${bar(60)}`;
  expect(read(log, trainerMetrics(10, 1.5) + trainerMetrics(20, "nan"))).toMatchObject({
    checkpointStep: 50,
    validCheckpointStep: null,
  });
});
