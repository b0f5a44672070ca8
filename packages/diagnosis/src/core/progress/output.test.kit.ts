import { createProgressReader } from "./progress-reader.ts";
import type { PrintedProgress } from "./run-progress.ts";

type Printer = (step: number, loss?: number | string) => string;

export function read(...streams: readonly string[]): PrintedProgress | null {
  const reader = createProgressReader();
  for (const [stream, text] of streams.entries()) reader.push(text, stream);
  return reader.current();
}

export function steps(first: number, last: number, print: (step: number) => string): string {
  return Array.from({ length: last - first + 1 }, (_, index) => print(first + index)).join("");
}

export function bar(count: number, total = 900, label = "", metrics = ""): string {
  return `\r${label} 12%|█▏    | ${count}/${total} [00:${String(count % 60).padStart(2, "0")}<01:10,  2.50it/s${metrics}]`;
}

export const erasure = `\r${" ".repeat(50)}\r`;

export function trainerMetrics(step: number, loss: number | string, gradient = "1.5"): string {
  return `{'loss': ${loss}, 'grad_norm': ${gradient}, 'learning_rate': 1e-05, 'epoch': ${step / 100}}\n`;
}

export function megatronLine(step: number, fields: string, skipped = 0, nan = 0): string {
  return ` iteration ${step}/  900 | consumed samples: 64 | ${fields} | number of skipped iterations:   ${skipped} | number of nan iterations:   ${nan} |\n`;
}

export const print = {
  megatron: (step, loss = 2) => megatronLine(step, `lm loss: ${loss} | loss scale: 1.0`),
  trainer: (step, loss = 2) => bar(step) + erasure + trainerMetrics(step, `'${loss}'`) + bar(step),
  lightning: (step, loss = 2) => bar(step, 900, "Epoch 0:", `, v_num=3, train_loss=${loss}, val_loss=nan.0`),
  torchtitan: (step, loss = 2) =>
    `[titan] - INFO - \x1b[31mstep: ${step}  \x1b[32mloss:  ${loss}  memory: 9GiB  tps: 7\n`,
  deepspeed: (step, loss = 2) => `steps: ${step} loss: ${loss} iter time (s): 0.5 samples/sec: 8\n`,
  nanogpt: (step, loss = 2) => `iter ${step}: loss ${loss}, time 20.1ms, mfu 9%\n`,
  verl: (step, loss = 2) =>
    `\x1b[36m(TaskRunner pid=7)\x1b[0m step:${step} - actor/kl_loss:9 - actor/pg_loss:${loss}\n`,
  generic: (step, loss = 2) => `12:00:01 step ${step} loss ${loss}\n`,
} satisfies Record<string, Printer>;
