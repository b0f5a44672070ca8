import { expect, it } from "vitest";
import { createProgressReader } from "./progress-reader.ts";

const steps = (last: number, line: (step: number) => string): string =>
  Array.from({ length: last }, (_, index) => `${line(index + 1)}\n`).join("");
const plain = (step: number): string => `step ${step} | loss 2.1234`;
const counted = (step: number): string => `step ${step}/8 | loss 2.1234`;
const block = (step: number): string => `${plain(step)}\n  grad_norm 0.5\n  mem 61.2 GB`;
const bar = (step: number): string =>
  `\rtrain:  50%|#####     | ${step}/8 [00:0${step}<00:04,  1.00it/s, loss=2.123]`;
const megatron = (step: number): string =>
  ` iteration ${step}/     8 | consumed samples: 64 | elapsed time per iteration (ms): 100.0 | lm loss: 2.5 |`;

it.each<[string, string, endsWithStep: boolean, hasFinished: boolean]>([
  ["a step", steps(7, counted), true, false],
  ["the usual lines of a step", steps(7, block), true, false],
  ["another line", `${steps(7, plain)}uploading\n`, false, false],
  ["another line after the usual ones", `${steps(7, block)}uploading\n`, false, false],
  [
    "another line, like one before the last step",
    `${steps(6, plain)}saving\n${plain(7)}\ndone\n`,
    false,
    false,
  ],
  ["the last step", steps(8, counted), true, true],
  ["a full bar", steps(8, bar), true, true],
  ["Megatron's last step", steps(8, megatron), true, true],
  ["a final message", `${steps(7, plain)}Training finished.\nuploading\n`, false, true],
  ["a step after such a message", `${steps(6, plain)}Finished training epoch 1\n${plain(7)}\n`, true, false],
  ["one of its epoch summaries", steps(5, (epoch) => `epoch ${epoch} step 8/8 loss 2.1234`), true, false],
])("finds the loop's position in output that ends with %s", (_, text, endsWithStep, hasFinished) => {
  const reader = createProgressReader();
  reader.push(text);
  expect(reader.position()).toEqual({ endsWithStep, hasFinished });
});
