import { once } from "node:events";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { RingRiftError } from "@ringrift/protocol";
import * as fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import type { HostActions } from "../host-actions.ts";
import { receive } from "./json-lines.ts";
import { requestSchema } from "./messages.ts";
import { serveRequest, type WorkerActions } from "./serve-request.ts";
import { workerClient } from "./worker-client.ts";

const never = new AbortController().signal;
const clientOf = (input: Readable, output = new PassThrough()): HostActions =>
  workerClient(async () => ({ input, output, ifFailed: "Read the log." }));
const replying = (lines: string): HostActions => clientOf(new PassThrough().end(lines));

it.each([
  ["nothing", ""],
  ["text", "reboot\n"],
  ["a command", '{"type":"validate","command":["id"]}\n'],
  ["a path", '{"type":"save_evidence","alert":"../x"}\n'],
  ["a reboot without a boot ID", '{"type":"reboot","bootId":""}\n'],
  ["an oversized line", "x".repeat(600_000)],
])("the worker rejects %s", async (_, line) => {
  const [input, output, action] = [new PassThrough(), new PassThrough(), vi.fn()];
  if (line === "") input.end();
  else input.write(line);
  await serveRequest(
    { input, output },
    { inspect: action, validate: action, saveEvidence: action, reboot: action },
    never,
  );
  expect(JSON.parse(await text(output))).toMatchObject({ type: "error", code: "WORKER_PROTOCOL" });
  expect(action).not.toHaveBeenCalled();
});

it("reassembles messages wherever their bytes are split", async () => {
  const property = fc.property(
    fc.array(fc.string({ unit: fc.constantFrom(..."a\n\\é€😀") })),
    fc.nat(200),
    async (reasons, at) => {
      const sent = reasons.map((reason) => ({ type: "abort", reason }));
      const bytes = Buffer.from(sent.map((each) => `${JSON.stringify(each)}\n`).join(""));
      const received = [];
      for await (const each of receive(
        Readable.from([bytes.subarray(0, at), bytes.subarray(at)]),
        requestSchema,
      ))
        received.push(each);
      expect(received).toEqual(sent);
    },
  );
  await fc.assert(property, { seed: 1 });
});

it("accepts a lost worker as a reboot only after the command has started", async () => {
  await replying('{"type":"rebooting"}\n').reboot("a");
  await expect(replying("").reboot("a")).rejects.toMatchObject({
    code: "WORKER_UNAVAILABLE",
    nextStep: "Read the log.",
  });
});

it("rejects the response to another request", async () => {
  await expect(replying('{"type":"reboot"}\n').inspect()).rejects.toMatchObject({ code: "WORKER_PROTOCOL" });
});

it.each<[string, (actions: HostActions) => Promise<unknown>]>([
  ["an inspection", (actions) => actions.inspect()],
  ["a reboot", (actions) => actions.reboot("a")],
  ["an aborted validation", (actions) => actions.validate(() => {}, AbortSignal.abort("Undrained."))],
])("disconnects from a worker that hangs in %s", async (_, call) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const [input, output] = [new PassThrough(), new PassThrough()];
  input.write('{"type":"rebooting"}\n');
  await Promise.all([
    expect(call(clientOf(input, output))).rejects.toMatchObject({
      code: "WORKER_FAILED",
      message: expect.stringContaining("did not respond"),
    }),
    once(output, "close"),
    vi.advanceTimersByTimeAsync(240_000),
  ]);
});

it.each([
  ["validate", "aborts"],
  ["validate", "disconnects"],
  ["validate", "sends an invalid message"],
  ["reboot", "disconnects"],
  ["reboot", "is stopped with the worker"],
] as const)("cancels %s and reports the error when the agent %s", async (type, event) => {
  const [input, output] = [new PassThrough(), new PassThrough()];
  const [agent, worker] = [new AbortController(), new AbortController()];
  const events = {
    aborts: () => agent.abort("Undrained."),
    disconnects: () => input.end(),
    "sends an invalid message": () => input.write("text\n"),
    "is stopped with the worker": () => worker.abort(),
  };
  const run = async (signal: AbortSignal): Promise<never> => {
    await Promise.all([once(signal, "abort"), events[event]()]);
    throw new RingRiftError("Canceled.", { code: "CANCELED" });
  };
  const actions: WorkerActions = {
    inspect: vi.fn(),
    saveEvidence: vi.fn(),
    validate: (_, signal) => run(signal),
    reboot: (bootId, onStart, signal) => {
      expect(bootId).toBe("first");
      onStart();
      return run(signal);
    },
  };
  void serveRequest({ input, output }, actions, worker.signal);
  const client = clientOf(output, input);
  const call = type === "reboot" ? client.reboot("first") : client.validate(() => {}, agent.signal);
  await expect(call).rejects.toMatchObject({ code: "CANCELED" });
});
