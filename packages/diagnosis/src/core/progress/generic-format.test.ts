import { describe, expect, it } from "vitest";
import { bar, print, read, steps } from "./output.test.kit.ts";
import { createProgressReader } from "./progress-reader.ts";

/** `§` is the counter and `¤` its loss. Every other number is 7, 9 or a multiple of 10. */
const fill = (template: string, count: number, loss = `${count}.25`): string =>
  `${template.replaceAll("§", String(count)).replaceAll("¤", loss)}\n`;
const logOf = (template: string, last = 5): string => steps(1, last, (count) => fill(template, count));

const withSteps = [
  "Epoch [7/10], Step [§/600], Loss: ¤",
  "Train Epoch: 7 [§/60000 (9%)]\tLoss: ¤",
  "Train: 7 [  §/1250 (  9%)]  Loss: ¤ (9.90)  Time: 0.9s, 900.00/s  LR: 1.000e-07",
  "Epoch: [7]  [ §/700]  eta: 0:00:07  lr: 0.0009  class_loss: 9.9 (9.9)  loss: ¤ (9.9)",
  "[07/09 10:10:10 d2.utils.events]:  eta: 0:10:00  iter: §  total_loss: ¤  loss_cls: 9.9",
  "[07/09 10:10:10] Iter(train) [ §/900]  loss: ¤",
  "[7,     §] loss: ¤",
  "  §/1200 [=>....] - ETA: 2:10 - loss: ¤ - accuracy: 0.9",
  "\x1b[1m §/1200\x1b[0m ━━━━ \x1b[1m9s\x1b[0m 7ms/step - accuracy: 0.9 - loss: ¤",
  " [==>...]  Step: 70ms | Tot: 9s | Loss: ¤ | Acc: 90% (900/1000) §/390 ",
  '[train_inner][INFO] - {"epoch": 7, "update": 7.9, "loss": "¤", "nll_loss": "9.9", "num_updates": "§"}',
  "epoch 007:    90 / 1100 loss=¤, nll_loss=9.9, num_updates=§",
  "| epoch   7 |   §/ 2900 batches | lr 9.00 | ms/batch 20.10 | loss  ¤ | ppl 90.0",
  "Epoch 7 | iter § | loss train: ¤, val: 9.9 | iter time: 90.0 ms",
  "7epoch:train:1-§batch: iter_time=0.9, loss_ctc=9.9, loss=¤",
  "(0/2) Epoch 7, batch §, loss[ctc_loss=9.9, loss=¤, over 900 frames.], tot_loss[loss=9.9]",
  "epoch: 7, batch_id: §, AUC:0.9, loss:[¤], avg_batch_cost: 0.9 sec",
  "Step §/90000; acc: 9.9; ppl: 90.9; xent: ¤; lr: 0.0009",
  "iteration:7 step:§/1000, NER loss: ¤",
  "loss: ¤  accuracy: 9.9 [    §/60000]",
  "Epoch: [7][§/320] Loss [ ¤] Avg Loss [ 9.9]",
  "batch i:§, episode_len:90\nkl:0.9,loss:¤,entropy:9.9",
  "count: §, loss:¤",
  "Train step:§/900,Cls Loss: 9.9,Tot Loss: ¤",
  "Epoch: [7][§]\tTime 0.9 (0.9)\tLoss ¤ (9.9)",
  "-----Iteration: §-----\nLoss: ¤ Loss_u: 9.9",
  " -- § / 900 --\nmean loss: ¤\naccuracy: 0.9",
  "Step §: Cross entropy = ¤",
  "Epoch[7] Batch [0-§] loss=¤",
  "iteration index: §, batch loss: ¤",
  "[E 7 | it §] loss {total ¤, last 9.9}",
  "Step §\nLoss: ¤\nTarget set: Average loss: 9.9",
  "Train §: loss:¤",
  "Average loss at step §: ¤",
  "epoch7, iter§, loss: ¤",
  "Epoch is [7/600], mini-batch is [§/1600], batch_loss is ¤",
  "step § | val_loss 9.9 | train_loss ¤",
  "[step=§/50000,epoch=0]\n  train/CrossEntropyLoss=¤\n  train/ZLoss=9.9\n  eval/c4/CrossEntropyLoss=9.9",
  "[batch=§/100]:\n\t Train time/epoch: 7\n\t Train time/batch: 90\n\t Train loss/train/total: ¤\n\t Train lm_loss: 9.9",
  "Step §\nLoss: ¤\nEvaluation:\ntrain.py:90 Loss: 9.9",
  "Step §\nVal loss: 9.9\nTrain loss: ¤",
  "| time/  |  |\n|   total_timesteps | §  |\n| train/ |  |\n|  entropy_loss | -9.9 |\n|  loss  | ¤  |\n|  value_loss | 9.9 |",
];

describe.each(withSteps)("%j", (template) => {
  it("gives the last step and loss", () => {
    expect(read(logOf(template))).toMatchObject({ step: 5, loss: 5.25 });
  });

  it("gives no other number wherever the log is cut or has a gap", () => {
    const log = logOf(template, 6);
    const seen = new Set<unknown>();
    for (let count = 0, state = template.length; count < 60; count++) {
      state = (state * 48_271) % 2_147_483_647;
      const reader = createProgressReader();
      for (const part of [log.slice(0, state % log.length), log.slice((state % log.length) + 2)]) {
        reader.push(part);
        seen.add(reader.current()?.step).add(reader.current()?.loss);
        reader.skip();
      }
    }
    expect([...seen].filter((value) => !/^(?:[1-6](?:\.25)?|null|undefined)$/.test(String(value)))).toEqual(
      [],
    );
  });

  it("finds only a lasting NaN persistent, also from the first step", () => {
    const invalid = (first: number, last: number): string =>
      steps(first, last, (step) => fill(template, step, "nan"));
    const overflow = logOf(template) + invalid(6, 7);
    expect(read(overflow)).toMatchObject({ loss: "NaN", isLossPersistentlyInvalid: false });
    for (const log of [overflow + invalid(8, 11), invalid(1, 45)])
      expect(read(log)).toMatchObject({ loss: "NaN", isLossPersistentlyInvalid: true });
  });
});

it.each([
  "Epoch §/10, Train Loss: ¤, Test Loss: 9.9",
  "Fold 7/9, Epoch §: Acc: 90/100, Loss: ¤",
  '{"train_loss": ¤, "test_loss": 9.9, "epoch": §}',
  "Epoch § | loss ¤ | Val: total loss 9.9",
  "Epoch §/10\n- Train metrics: loss: ¤\n- Eval metrics: loss: 9.9",
])("gives the epoch and no step for %j", (template) => {
  expect(read(logOf(template))).toMatchObject({ step: null, epoch: 5, loss: 5.25 });
});

it.each([
  "Test:  [§/79]  eta: 0:00:03  loss: ¤ (9.9)",
  "Epoch(val) [7][§/79]  loss: ¤",
  "Best epoch §, train loss ¤",
  'epoch § | valid on "valid" subset | loss ¤',
  "Epoch §\nValidation\nloss: ¤",
  "step § val_loss ¤",
  "Downloading shard §/90",
  "Processed §/90 files\nloss: ¤",
  "Step §/90 : RUN pip install torch",
  "0§/10 10:10:10 loss: ¤",
  "steps: 900\nloss_weight: ¤\nepochs: 10",
])("ignores %j", (template) => {
  expect(read(logOf(template))).toBeNull();
});

it.each([
  "step § G loss: ¤, D loss: 9.9",
  "step § Discriminator Loss: ¤, Generator Loss: 9.9",
  "step § cls_loss: ¤, reg_loss: 9.9",
  "\r  7/100  7.2G  ¤  0.9:  9%|█  | §/90 [00:01<00:09, 1.2it/s]",
  "step § loss_box: ¤",
  "step § aux_loss: ¤",
  "(epoch: 7, iters: §) G: ¤",
])("gives the step and no loss for %j", (template) => {
  expect(read(logOf(template))).toMatchObject({ step: 5, loss: null });
});

it("reads a step in thousands", () => {
  expect(read(logOf("step:§K ep:§K loss:¤"))).toMatchObject({ step: 5000, epoch: null });
});

it.each([
  ["epoch,acc,loss,val_loss", "§,0.9,¤,9.9", { step: null, epoch: 5 }],
  ["| Step | Validation Loss | Training Loss |", "|  § | 9.9 | ¤ |", { step: 5 }],
])("reads the rows under %j", (header, row, position) => {
  expect(read(`${header}\n${logOf(row)}7,9\n`)).toMatchObject({ ...position, loss: 5.25 });
});

it.each(["nan", "-Infinity"])("reads the loss %s in a table", (loss) => {
  const rows = `step loss\n${logOf("§ ¤")}6 ${loss}\n`;
  expect(read(rows)).toMatchObject({ step: 6, loss: loss === "nan" ? "NaN" : loss });
});

describe("a loop over epochs", () => {
  const batches = (total: number, loss: number, last = total): string =>
    steps(1, last, (step) => `\r${step}/${total} [==>...] - loss: ${loss}\n`);

  it("takes the epoch from its heading, and counts a pause between epochs", () => {
    const log = `Epoch 1/9\n${batches(8, 3)}Epoch 2/9\n${batches(8, 2, 4)}`;
    expect(read(log)).toMatchObject({ epoch: 2, step: 4, loss: 2, advanced: 9, pauses: 1 });
  });

  it("takes no epoch from the line that ends one", () => {
    expect(read(steps(1, 3, (epoch) => `${batches(8, 3)}End of epoch ${epoch}\n`))?.epoch).toBeNull();
  });

  it("follows one line per epoch", () => {
    expect(read(logOf("Epoch §/9\n80/80 - 9s - loss: ¤"))).toMatchObject({ epoch: 5, step: 80, loss: 5.25 });
  });

  it.each([`Epoch 1/9\n${batches(8, 3)}`, `${batches(8, 3)}Testing\n`])(
    "takes a shorter loop for an evaluation after %j",
    (training) => {
      expect(read(training + batches(6, 9))).toMatchObject({ step: 8, loss: 3 });
      expect(read(training + batches(6, 9))?.pauses).toBeGreaterThanOrEqual(6);
    },
  );

  it("follows a shorter loop in a new run", () => {
    expect(read(`${batches(8, 3)}Testing\nStart training\n${batches(6, 2)}`)?.loss).toBe(2);
    expect(read(`Epoch 1/9\n${batches(8, 3)}Testing\nEpoch 1/9\n${batches(6, 2)}`)?.loss).toBe(2);
  });

  it("prefers steps to the summaries of epochs, until the steps stop", () => {
    const summary = "Epoch § mean loss ¤";
    const log = steps(1, 5, (epoch) => batches(8, 3) + fill(summary, epoch));
    expect(read(log)).toMatchObject({ step: 8, loss: 3 });
    expect(read(logOf(summary) + batches(8, 3, 3))).toMatchObject({ step: 3, loss: 3 });
    expect(read(batches(8, 3) + logOf(summary))).toMatchObject({ step: null, epoch: 5 });
  });

  it("adds the loss of an epoch to a bar without one", () => {
    const log = logOf(`${steps(1, 8, (step) => bar(step, 8, "Training:"))}\nEpoch § loss ¤`);
    expect(read(log)).toMatchObject({ step: 8, loss: 5.25 });
  });

  it("ignores a later pass without a loss", () => {
    expect(
      read(logOf("epoch 9, batch §, auc 0.9, loss ¤") + logOf("epoch 7, batch §, auc 0.9", 9))?.step,
    ).toBe(5);
  });
});

it("reads NeMo's console and its bar, which has no rate", () => {
  const console = "Training epoch 0, iteration §/900 | reduced_train_loss: ¤ | consumed_samples: 90";
  const shown = "\rEpoch 0: :  9%|█  | §/50 [01:10<08:20, v_num=None, reduced_train_loss=¤]";
  for (const template of [console, shown])
    expect(read(logOf(template))).toMatchObject({ step: 5, loss: 5.25 });
});

it("takes no step from verl's generated text", () => {
  expect(read(print.verl(70) + logOf("Step §: the loss is ¤", 40))?.step).toBe(70);
});

it.each(["loss", "loss ", "1/", "[1] ", "epoch 1 ", "step ", " ", "a", "1", "train a"])(
  "reads long lines of %j quickly",
  (piece) => {
    const start = performance.now();
    read(`epoch loss\n${`step ${piece.repeat(3990 / piece.length)}\n`.repeat(100)}`);
    expect(performance.now() - start).toBeLessThan(3000);
  },
);

describe("a loss on its own line", () => {
  it("belongs to no counter that already has one", () => {
    expect(read(`${logOf("Step §\nloss ¤")}iter 6 loss 6.25\nloss 9.9\n`)?.loss).toBe(5.25);
  });

  it("belongs to no unlabelled counter of something else", () => {
    expect(read(logOf("Step §\n7/9 shards, 7 MB/s\nloss ¤"))).toMatchObject({ step: 5, loss: 5.25 });
  });

  it("can come before the step of its block", () => {
    expect(read(logOf("| loss | ¤ |\n| step | § |"))).toMatchObject({ step: 5, loss: 5.25 });
  });
});

it("ends an evaluation with its loop", () => {
  const log = `${logOf("§/90 loss 9.9")}Testing\n${logOf("§/5 loss 9.9")}${logOf("§/70 loss ¤")}`;
  expect(read(log)?.loss).toBe(5.25);
});

it("takes no unusual loss from a named format", () => {
  expect(read(bar(5, 50, "Epoch 0:", ", v_num=0, mask_loss=nan"))).toMatchObject({ step: 5, loss: null });
});

it("follows a restart of a log that prints the same step in every epoch", () => {
  const run = (last: number): string =>
    steps(1, last, (epoch) => `Epoch [${epoch}][300/320] loss ${epoch}.5\n`);
  expect(read(run(9) + run(4))).toMatchObject({ epoch: 4, step: 300, loss: 4.5 });
});

describe("an unnamed bar", () => {
  const drawn = (last: number, total: number): string => `${steps(0, last, (count) => bar(count, total))}\n`;
  const epoch = (loss: number): string => `${drawn(9, 9)}${drawn(4, 4)}train loss: ${loss}\nval loss: 9.9\n`;

  it("gives the step once it is the longest that recurs after a training loss", () => {
    expect(read(drawn(50, 50) + epoch(3) + epoch(2) + drawn(6, 9))).toMatchObject({ step: 6, loss: 2 });
    expect(read(epoch(3) + epoch(2) + drawn(9, 9) + drawn(3, 4))).toMatchObject({ step: 9, loss: 2 });
    expect(read(epoch(3) + epoch(2))).toMatchObject({ step: 9, loss: 2 });
  });

  it("gives none without a loss, or if the loss has its own counter", () => {
    expect(read(drawn(9, 9).repeat(3))).toBeNull();
    const log = steps(1, 4, (count) => `${drawn(9, 9)}Epoch ${count}, loss 2\n`) + drawn(6, 9);
    expect(read(log)).toMatchObject({ epoch: 4, step: null });
  });
});

it("reads a single line with a labelled step and a measured loss", () => {
  expect(read("iter: 19  total_loss: 8.152\n")).toMatchObject({ step: 19, loss: 8.152 });
  expect(read("Options(step=10, loss=0.5)\n")).toBeNull();
});

it("takes a bare total for the loss, unless it is a time", () => {
  const last = (terms: string) => read(logOf(`iter: § ${terms} total: 1.2345`));
  expect(last("lr: 0.1 style: 0.9")).toMatchObject({ step: 5, loss: 1.2345 });
  expect(last("lr: 0.1 forward: 0.9")).toMatchObject({ step: 5, loss: null });
});

it("follows a restart in the same epoch", () => {
  const run = (last: number): string => steps(0, last, (step) => `Train: 0 [${step}/312] Loss: ${step}.5\n`);
  expect(read(run(3) + run(2))).toMatchObject({ step: 2, loss: 2.5 });
});

describe("an invalid loss", () => {
  const lines = (template: string) => (step: number, loss: string) => fill(template, step, loss);
  const printers: Record<string, (step: number, loss: string) => string> = {
    pipes: lines("epoch 0 | step § | loss ¤ | lr 3.0e-04"),
    JSON: lines('{"step": §, "loss": ¤, "grad_norm": NaN}'),
    dict: lines("{'loss': ¤, 'step': §, 'val_loss': nan}"),
    "key=value": lines("step=§ loss=¤ acc=nan"),
    PyTorch: lines("step § loss tensor(¤, device='cuda:0', grad_fn=<NllLossBackward0>)"),
    JAX: lines("{'step': §, 'loss': Array(¤, dtype=float32)}"),
    "a bare total": lines("iter: § lr: 0.1 style: 0.9 total: ¤"),
    epochs: lines("Epoch §/900, Train Loss: ¤, Test Loss: nan"),
    "an invalid part first": lines("step § mask_loss nan\nstep § loss ¤"),
    "an invalid part of the same shape": lines("step § train/loss ¤\nstep § train/mask_loss nan"),
    "a finite part of the same shape": lines("step § train/loss ¤\nstep § train/mask_loss 9.9"),
    "unnamed epochs": (step, loss) => fill("step § loss ¤", step % 4, loss),
    tqdm: (step, loss) => bar(step, 900, "Training:", `, loss=${loss}, grad=nan`),
    "a tqdm label": (step, loss) => bar(step, 900, `Epoch 1 loss ${loss}:`),
    Lightning: (step, loss) => bar(step, 900, "Epoch 0:", `, v_num=3, train_loss=${loss}`),
  };

  describe.each(Object.entries(printers))("in %s", (_, line) => {
    it.each(["nan", "NaN", "-nan", "inf", "-Infinity"])("persists if %s lasts", (invalid) => {
      for (const first of [1, 21]) {
        const log = steps(1, 90, (step) => line(step, step < first ? `${step}.2525` : invalid));
        expect(read(log)).toMatchObject({ loss: expect.any(String), isLossPersistentlyInvalid: true });
      }
    });

    it("never persists if it is a single overflow", () => {
      const reader = createProgressReader();
      for (let step = 1; step <= 90; step += 1) {
        reader.push(line(step, step % 7 === 1 ? "nan" : `${step}.2525`));
        expect(reader.current()?.isLossPersistentlyInvalid).not.toBe(true);
      }
      expect(reader.current()?.loss).toBe(90.2525);
    });
  });
});
