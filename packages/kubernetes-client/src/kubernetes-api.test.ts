import type { RequestListener } from "node:http";
import { SchedulerError } from "@ringrift/protocol/internal";
import { afterEach, expect, it, vi } from "vitest";
import { z } from "zod";
import { startApi } from "./api-server.test.kit.ts";
import { askKubernetes } from "./kubernetes-api.ts";

afterEach(() => vi.restoreAllMocks());

/** Asks an API that answers like this for a node. */
async function ask(answer: RequestListener, certificate = "server-1"): Promise<unknown> {
  const credentials = await startApi(answer, certificate);
  return await askKubernetes(credentials, (askIt) =>
    askIt(z.object({ kind: z.literal("Node") }), "/api/v1/x"),
  );
}
const refusal = (status: number, body: unknown): RequestListener => {
  return (_, response) => response.writeHead(status).end(JSON.stringify(body));
};

it("an API behind a path is asked there, with the token", async () => {
  const asked = await ask(({ url, headers }, response) => {
    const isRight = url === "/clusters/a/api/v1/x" && headers.authorization === "Bearer secret";
    response.end(JSON.stringify({ kind: isRight ? "Node" : "" }));
  });
  expect(asked).toEqual({ kind: "Node" });
});

it("only Kubernetes itself can say that a node is not there, or was changed", async () => {
  for (const status of [404, 409])
    expect(await ask(refusal(status, { message: "no", details: { kind: "nodes" } }))).toBeNull();
  expect(await ask(refusal(404, { details: { kind: "pods", name: "trainer-0" } }))).toBeNull();
  for (const body of ["not found", { details: null }, { details: { kind: "pods" } }])
    await expect(ask(refusal(404, body))).rejects.toThrow(SchedulerError);
});

it.each<[string, RequestListener, RegExp, RegExp]>([
  ["an error", refusal(500, { message: "etcd is away" }), /returned 500 etcd is away\.$/, /readyz/],
  ["an old token", refusal(401, { message: "Unauthorized" }), /returned 401/, /token/],
  [
    "no right",
    refusal(403, { message: "nodes is forbidden" }),
    /403 nodes is forbidden/,
    /ringrift-recovery/,
  ],
  ["text", (_, response) => response.end("<html>"), /invalid response/, /address/],
  ["something else", refusal(200, { kind: "Pod" }), /invalid response/, /address/],
  ["a redirect", refusal(302, null), /returned 302\.$/, /readyz/],
  [
    "half an answer",
    (_, response) => void response.write("{", () => response.destroy()),
    /is unreachable/,
    /can reach/,
  ],
])(
  "an API that answers with %s is an error that says what to do",
  async (name, answer, message, nextStep) => {
    const error = await ask(answer).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(SchedulerError);
    expect(error).toMatchObject({
      code: "SCHEDULER_FAILED",
      isForbidden: name === "an old token" || name === "no right",
      message: expect.stringMatching(message),
      nextStep: expect.stringMatching(nextStep),
    });
  },
);

it("an API with an expired certificate is not asked, and one that hangs is given up after 10 seconds", async () => {
  const answer = vi.fn<RequestListener>();
  await expect(ask(answer, "expired")).rejects.toMatchObject({
    code: "SCHEDULER_FAILED",
    message: expect.stringContaining("has expired"),
    nextStep: expect.stringContaining("Renew"),
  });
  expect(answer).not.toHaveBeenCalled();
  const { timeout } = AbortSignal;
  const limit = vi
    .spyOn(AbortSignal, "timeout")
    .mockImplementation((ms) => timeout.call(AbortSignal, ms / 100));
  const silent: RequestListener[] = [() => undefined, (_, response) => void response.write("{")];
  for (const hang of silent)
    await expect(ask(hang)).rejects.toMatchObject({
      code: "SCHEDULER_FAILED",
      message: expect.stringContaining("request timed out"),
    });
  expect(limit.mock.calls).toEqual([[10_000], [10_000]]);
});

it("a busy API says when it may be asked again", async () => {
  const busy: RequestListener = (_, response) => response.writeHead(429, { "retry-after": "7" }).end();
  await expect(ask(busy)).rejects.toMatchObject({ retryAfterSeconds: 7 });
});
