import { describe, expect, it } from "vitest";
import { bar, megatronLine, print, read, steps } from "./output.test.kit.ts";
import { createProgressReader } from "./progress-reader.ts";

const lossAt = (step: number): number => step + 0.125;
const persists = (log: string): boolean | undefined => read(log)?.isLossPersistentlyInvalid;

function randomChunks(text: string, seed: number): string[] {
  const chunks = [];
  for (let at = 0, state = seed; at < text.length; at += 1 + (state % 90)) {
    state = (state * 48_271) % 2_147_483_647;
    chunks.push(text.slice(at, at + 1 + (state % 90)));
  }
  return chunks;
}

const containers: readonly ((piece: string) => string)[] = [
  (piece) => piece,
  (piece) => piece.replace("\n", "\r\n"),
  (log) => `${JSON.stringify({ log, stream: "stdout" })}\n{"log":"7\\n","stream":"stderr"}\n`,
  (piece) => `2026-01-01T10:00:00.5Z stdout ${piece.endsWith("\n") ? `F ${piece}` : `P ${piece}\n`}`,
];

describe.each(Object.entries(print))("%s", (format, line) => {
  const log = steps(101, 106, (step) => line(step, lossAt(step)));

  it("gives the last step and loss", () => {
    expect(read(log)).toMatchObject({
      format,
      step: 106,
      loss: 106.125,
      pauses: 0,
      advanced: 5,
    });
  });

  it("gives the same result in any chunks and container records", () => {
    for (let seed = 1; seed <= 20; seed++)
      for (const wrap of containers) {
        const records = randomChunks(log, seed).flatMap((chunk) => chunk.split(/(?<=\n)/));
        const reader = createProgressReader();
        for (const chunk of randomChunks(records.map(wrap).join(""), seed + 99)) reader.push(chunk);
        expect(reader.current(), `seed ${seed}`).toEqual(read(log));
      }
  });

  it("gives no wrong value wherever the log is cut or has a gap", () => {
    const seen = new Set<unknown>();
    for (let cut = 0; cut < log.length; cut++) {
      const reader = createProgressReader();
      for (const part of [log.slice(0, cut), log.slice(cut + 2)]) {
        reader.push(part);
        seen.add(reader.current()?.step).add(reader.current()?.loss);
        reader.skip();
      }
    }
    expect(
      [...seen].filter((value) => !/^(?:10[1-6](?:\.125)?|null|undefined)$/.test(String(value))),
    ).toEqual([]);
  });

  it("finds a NaN persistent only over several steps", () => {
    const invalid = log + steps(107, 111, (step) => line(step, "nan"));
    expect(read(invalid)).toMatchObject({ loss: "NaN", isLossPersistentlyInvalid: true });
    expect(persists(invalid + line(112))).toBe(false);
    expect(persists(log + steps(107, 108, (step) => line(step, "nan").repeat(64)))).toBe(false);
    expect(persists(steps(1, 20, (step) => line(step, "inf")))).toBe(false);
  });

  it("forgets the previous run when the launcher starts again", () => {
    const banner = "\nSetting OMP_NUM_THREADS environment variable\n";
    expect(read(log + banner)).toMatchObject({ step: null, loss: null });
    expect(read(log + banner + steps(51, 53, line))).toMatchObject({ step: 53, loss: 2 });
    expect(read(log, banner)?.step).toBe(106);
  });
});

it.each([
  [
    " samples/sec: 9 | iteration  N/ 90 | elapsed time per iteration (ms): 5 | lm_loss: 1.5E+00 |",
    "megatron",
  ],
  ["step:N/90 train_loss:1.5 train_time:9ms step_avg:nanms", "nanogpt"],
  ["step 0000N (1.00%) | loss: 1.5 | dt: 4ms | tok/sec: 9", "nanogpt"],
  ["step    N/90 | train loss 1.500000 | norm 2.0 | lr 1.00e-04 | (9.10 ms | 900 tok/s)", "nanogpt"],
  ["step    N/90: train loss 1.500000 (9.100000 ms, 900 tok/s)", "nanogpt"],
  ["step N: train loss 1.500000 (took 9.100000 ms)", "generic"],
  [
    `steps: N loss: 1.5000 ${"router_loss: 0.1000 ".repeat(3)}total_loss: 9.0 iter time (s): 0.5`,
    "deepspeed",
  ],
  ["N | loss 1.5 | lr 1e-4 | 9.1ms | mfu 3%", "nanogpt"],
  ["step:N - train/loss:np.float64(1.5) - train/lr:0.1", "verl"],
  ["Epoch 2/9 ━━━╸━━ N/90 0:00:12 • 0:00:28 2.50it/s v_num: 0 train/loss: 1.500", "lightning"],
  ["[Rank 0] step=N, skipped=0, lr=[0.1]\nStep: N0, loss = 1.5", "deepspeed"],
  ["Epoch: [2][ N/90] Loss 1.5 (1.9)", "generic"],
  ["step N: val loss 9, aux_loss 8\nstep N: loss 1.5", "generic"],
  ["Steps: 3%|#  | N/90 [00:01<00:09, 1.2s/it, lr=[0.1], step_loss=1.5]", "generic"],
])("reads %s", (line, format) => {
  expect(read(steps(1, 3, (step) => `3: ${line.replaceAll("N", String(step))}\n`))).toMatchObject({
    format,
    step: 3,
    loss: 1.5,
  });
});

it.each([
  "[Rank 0] step=0, skipped=0, lr=[0.1]",
  "validate step: N  loss: 1.5  memory: 9GiB  tps: 7",
  "Eval batch N loss 1.5",
  "step N loss scale: 65536",
  "iter N: 4 packets, loss 0",
  "step 202N-01-01 loss 1.5",
  "train: 3%|#  | N/90 [00:01<00:09, 1.2MB/s]",
  " 3%|#  | N/90 [00:01<00:09, 1.2it/s]",
])("ignores %s", (line) => {
  expect(read(steps(1, 9, (step) => `${line.replace("N", String(step))}\n`))).toBeNull();
});

it("needs three increasing lines of the generic format", () => {
  expect(read(steps(1, 2, print.generic).repeat(5))).toBeNull();
});

it("discards an overlong line", () => {
  expect(read(print.nanogpt(1) + " ".repeat(70_000) + print.nanogpt(2))?.step).toBe(1);
});

it("follows a later stage in another format, but not a concurrent one", () => {
  expect(read(steps(1, 3, print.nanogpt) + steps(1, 30, print.generic))?.step).toBe(30);
  expect(
    read(steps(1, 3, (step) => print.nanogpt(step) + steps(step * 30, step * 30 + 29, print.generic)))?.step,
  ).toBe(3);
});

it("counts the steps of several ranks once", () => {
  const lagging = steps(11, 20, (step) => `0: ${print.nanogpt(step)}1: ${print.nanogpt(step - 5)}`);
  expect(read(lagging)).toMatchObject({ step: 20, advanced: 9 });
  expect(read(steps(1, 10, print.generic) + steps(11, 20, print.generic).repeat(4))?.advanced).toBe(17);
});

it("ignores the placeholder loss of a pipeline stage", () => {
  expect(read(print.torchtitan(5, 3.5) + print.torchtitan(5, "-4.0000"))?.loss).toBe(3.5);
});

it("tells Megatron's hidden NaN from fp16 overflow", () => {
  const after = (fields: string, skipped: number, nan: number): string =>
    print.megatron(1) + steps(2, 9, (step) => megatronLine(step, fields, skipped, nan));
  expect(persists(after("loss scale: 1.0 | grad norm: nan", 0, 0))).toBe(true);
  expect(persists(after("loss scale: 1.0", 1, 1))).toBe(true);
  expect(persists(after("loss scale: 4096.0", 1, 1))).toBe(false);
  expect(read(after("lm loss: 0.0E+00 | loss scale: 4096.0", 1, 0))?.loss).toBe(2);
});

it("follows llm.c through a checkpoint and into C's negative NaN", () => {
  const line = (step: number, loss = "1.500000"): string =>
    `step   ${step}/90 | loss ${loss} (+nanz)| norm 2.0000 (+nanz)| lr 1.00e-04 | 9.10 ms | 40.0% bf16 MFU | 900 tok/s\n`;
  const log = `${line(20)}val loss 9.000000\nWriting checkpoint at step 20\n`;
  expect(read(log)).toMatchObject({ format: "nanogpt", step: 20, loss: 1.5, checkpointStep: null });
  expect(read(log + line(21) + steps(22, 26, (step) => line(step, "   -nan")))).toMatchObject({
    step: 26,
    isLossPersistentlyInvalid: true,
    validCheckpointStep: 20,
  });
});

describe("Lightning", () => {
  const at = (epoch: number, step: number, metrics = ""): string =>
    bar(step, 50, `Epoch ${epoch}:`, `${metrics}, v_num=0`);

  it.each([at(0, 0), at(1, 50)])("counts steps across epochs", (transition) => {
    const log =
      steps(0, 50, (step) => at(0, step)) + bar(3, 9, "Validation:") + transition + at(1, 0) + at(1, 4);
    expect(read(log)).toMatchObject({ epoch: 1, step: 4, advanced: 54, loss: null, pauses: 1 });
  });

  it("follows one finished bar per epoch", () => {
    expect(read(steps(0, 3, (epoch) => at(epoch, 50)))).toMatchObject({ epoch: 3, advanced: 150 });
  });

  it("does not find one NaN persistent while a mean or an epoch's value repeats it", () => {
    const mean = (last: number): string =>
      steps(1, last, (step) => at(0, step, `, loss=${step < 5 ? step : "nan"}`));
    expect([persists(mean(24)), persists(mean(30))]).toEqual([false, true]);
    const epochs = ["2", "1", "nan.0"].map((loss, epoch) =>
      steps(0, 50, (step) => at(epoch, step, `, train_loss=${loss}`)),
    );
    expect(read(epochs.join(""))).toMatchObject({ loss: "NaN", isLossPersistentlyInvalid: false });
  });
});

describe("checkpoints", () => {
  const saved = (step: number): string => `  successfully saved checkpoint from iteration   ${step} to /c\n`;

  it.each([
    ["megatron", `saving checkpoint at iteration 21 to /c\n${saved(20)}`, 20],
    ["torchtitan", "Finished saving the checkpoint in 2 seconds.", 20],
    ["verl", "step:20 - actor/pg_loss:1 - timing_s/save_checkpoint:3", 20],
    ["trainer", "Saving model checkpoint to out/checkpoint-20", null],
    ["deepspeed", "[Torch] Checkpoint global_step20 is ready now!", null],
    ["deepspeed", "[Rank 0] [Torch] Checkpoint global_step20 is about to be saved!", null],
    ["deepspeed", "[Rank 0] [Torch] Checkpoint global_step20 is begin to save!", null],
    ["nanogpt", "step 20: train loss 2.1, val loss 2.2\nsaving checkpoint to out", null],
  ] as const)("counts one of %s once it is complete", (format, message, atOnce) => {
    const log = print[format](20) + `${message}\n`.repeat(2);
    expect(read(log)?.checkpointStep).toBe(atOnce);
    expect(read(log + print[format](21))).toMatchObject({ checkpointStep: 20, checkpoints: 1 });
  });

  it("counts an asynchronous one of torchtitan when the next is staged", () => {
    const staged = (step: number): string =>
      print.torchtitan(step) + "Finished staging the checkpoint in 1.20 seconds.\n".repeat(2);
    expect(read(staged(20) + print.torchtitan(21))?.checkpointStep).toBeNull();
    expect(read(staged(20) + staged(40))).toMatchObject({ checkpointStep: 20, checkpoints: 1 });
    // The job was killed, possibly during the write.
    expect(read(staged(20) + print.torchtitan(1) + staged(30))?.checkpointStep).toBeNull();
  });

  describe("in two copies of the output", () => {
    const titan = (first: number, last: number, prefix = ""): string =>
      steps(first, last, (step) => {
        const message = step % 20 === 0 ? `${prefix}Finished saving the checkpoint in 2 seconds.\n` : "";
        return prefix + print.torchtitan(step) + message;
      });

    it.each([
      [27, 27, 20, 1],
      [47, 47, 40, 2],
      [47, 30, 40, 2],
    ])("that end at steps %i and %i are counted once, at their own step", (one, other, step, count) => {
      expect(read(titan(1, one), titan(1, other, "[default0]:"))).toMatchObject({
        checkpointStep: step,
        validCheckpointStep: step,
        checkpoints: count,
      });
    });

    it("get no step from before a gap", () => {
      const reader = createProgressReader();
      reader.push(titan(1, 9), 0);
      reader.push(titan(1, 9), 1);
      reader.skip(1);
      reader.push(titan(10, 27), 0);
      reader.push(titan(20, 27), 1);
      expect(reader.current()).toMatchObject({ checkpointStep: 20, checkpoints: 1 });
    });

    it("are counted again in a run from an earlier step", () => {
      const log = titan(1, 47) + titan(1, 27);
      expect(read(log, titan(1, 27))?.checkpointStep).toBe(20);
    });
  });

  it("takes the step from another file if its own has none", () => {
    expect(read(print.torchtitan(20), "Finished saving the checkpoint\n")?.checkpointStep).toBe(20);
  });

  it("needs a later finite loss to be valid, and is forgotten by a run from an earlier step", () => {
    const log = steps(10, 13, (step) => print.megatron(step, step < 12 ? 2 : "nan") + saved(step));
    expect(read(log)).toMatchObject({ checkpointStep: 13, validCheckpointStep: 10 });
    expect(read(log + print.megatron(1))).toMatchObject({ step: 1, advanced: 3, checkpointStep: null });
  });
});

it("takes no pause from verl's generated text", () => {
  expect(read(`${print.verl(1)}Now evaluate the sum.\n`)?.pauses).toBe(0);
});
