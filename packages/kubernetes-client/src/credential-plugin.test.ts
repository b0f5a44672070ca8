import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { inspect } from "node:util";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { z } from "zod";
import { pem, startApi } from "./api-server.test.kit.ts";
import { loadCredentials, readCredentials } from "./credentials.ts";
import { askKubernetes } from "./kubernetes-api.ts";

const v1 = "client.authentication.k8s.io/v1";
let directory = "";
let rejected = /never/;
const at = (name: string): string => join(directory, name);
const runs = (): number => readFileSync(at("runs"), "utf8").length;
const print = (status: object, apiVersion = v1): string =>
  `cat <<END\n${JSON.stringify({ apiVersion, kind: "ExecCredential", status })}\nEND`;
const token = "t$(wc -c <runs)";
const request = (timeoutMs?: number): Promise<unknown> =>
  askKubernetes(readCredentials({ KUBECONFIG: at("config") }), (ask) => ask(z.unknown(), "/"), timeoutMs);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-plugin= "));
  rejected = /never/;
  vi.useFakeTimers({ toFake: ["Date", "performance", "setTimeout", "clearTimeout"] });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

function writePlugin(script: string): void {
  writeFileSync(at("plugin"), `#!/bin/sh\ncd "${directory}"\necho >>runs\n${script}\n`, { mode: 0o755 });
}

/** The API server responds with the token, or with whether there is a client certificate. */
async function configure(script: string, exec = {}, user = {}): Promise<object> {
  const { server } = await startApi(({ headers: { authorization }, socket }, response) => {
    response.statusCode = rejected.test(authorization ?? "") ? 401 : 200;
    response.end(JSON.stringify(authorization ?? !!(socket as TLSSocket).getPeerX509Certificate()));
  });
  const cluster = { server, "certificate-authority-data": btoa(pem("authority")) };
  const extensions = [{ name: "client.authentication.k8s.io/exec", extension: { audience: "a" } }];
  const config = {
    "current-context": "a",
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    clusters: [{ name: "a", cluster: { ...cluster, extensions } }],
    users: [
      {
        name: "a",
        user: { ...user, exec: { apiVersion: v1, command: "./plugin", args: null, env: null, ...exec } },
      },
    ],
  };
  writeFileSync(at("config"), JSON.stringify(config));
  writePlugin(script);
  return cluster;
}

it.each([
  [v1, false],
  [`${v1}beta1`, true],
])("passes arguments, variables and cluster information with %s", async (apiVersion, provideClusterInfo) => {
  const env = [
    { name: "PATH", value: `${directory}:/usr/bin:/bin` },
    { name: "PROFILE", value: "p" },
  ];
  const cluster = await configure(
    `printf %s "$KUBERNETES_EXEC_INFO" >info\n${print({ token: "$2|$PROFILE" }, apiVersion)}`,
    {
      apiVersion,
      provideClusterInfo,
      env,
      command: "plugin",
      args: ["-n", "a $b"],
      interactiveMode: "IfAvailable",
    },
  );
  expect(await request()).toBe("Bearer a $b|p");
  expect(JSON.parse(readFileSync(at("info"), "utf8"))).toEqual({
    apiVersion,
    kind: "ExecCredential",
    spec: {
      interactive: false,
      cluster: provideClusterInfo ? { ...cluster, config: { audience: "a" } } : undefined,
    },
  });
});

it("presents a plugin's client certificate", async () => {
  await configure(print({ clientCertificateData: pem("server-1"), clientKeyData: pem("server-1-key") }));
  expect(await request()).toBe(true);
});

it("prefers a static token", async () => {
  await configure("exit 1", {}, { token: "static" });
  expect(await request()).toBe("Bearer static");
});

it("runs once for concurrent requests, and again when the token expires", async () => {
  await configure(print({ token, expirationTimestamp: new Date(Date.now() + 900_000).toISOString() }));
  await Promise.all([request(), request(), request()]);
  vi.advanceTimersByTime(880_000);
  expect([await request(), runs()]).toEqual(["Bearer t1", 1]);
  vi.advanceTimersByTime(20_000);
  expect([await request(), await request()]).toEqual(["Bearer t2", "Bearer t2"]);
});

it("replaces a revoked token within the request, and backs off if new tokens are rejected too", async () => {
  await configure(print({ token }));
  await request();
  rejected = /t1/;
  expect(await request()).toBe("Bearer t2");
  rejected = /t[23]/;
  for (let count = 0; count < 3; count++) await expect(request()).rejects.toMatchObject({ httpStatus: 401 });
  vi.advanceTimersByTime(5000);
  expect(await request()).toBe("Bearer t4");
});

it("backs off up to a minute after failures, then recovers", async () => {
  await configure("exit 3");
  for (const [index, seconds] of [5, 10, 20, 40, 60].entries()) {
    for (const ms of [seconds * 1000 - 1, 1]) {
      await expect(request()).rejects.toThrow("exited with 3");
      expect(runs()).toBe(index + 1);
      vi.advanceTimersByTime(ms);
    }
  }
  writePlugin(print({ token }));
  expect(await request()).toBe("Bearer t6");
});

it.each([
  ["exited with 1", "echo SECRET; echo SECRET >&2; exit 1", {}],
  ["valid ExecCredential", "echo SECRET", {}],
  ["valid ExecCredential", print({ token: "SECRET" }, `${v1}alpha1`), {}],
  ["valid ExecCredential", print({ token: "SECRET\n" }), {}],
  ["neither a token", print({ clientKeyData: "SECRET" }), {}],
  ["more than 1 MiB", "yes SECRET", {}],
  ["Install the plugin", "", { command: "./missing", installHint: "Install\n the plugin" }],
  ["no terminal", "", { interactiveMode: "Always" }],
  ["exec.args.0", "", { args: ["SECRET\0"] }],
])("reports a failure without secrets: %s", async (message, script, exec) => {
  const error = await configure(script, {
    args: ["SECRET"],
    env: [{ name: "KEY", value: "SECRET" }],
    ...exec,
  })
    .then(() => request())
    .catch((error: unknown) => inspect(error, { depth: null }));
  expect(error).toContain(message);
  expect(error).not.toContain("SECRET");
});

it("a hung plugin outlasts a request without a second run, and is killed with its children", async () => {
  execFileSync("mkfifo", [at("pipe")]);
  await configure("(touch started; exec sleep 100) >pipe & wait");
  const childExit = readFile(at("pipe"));
  do await expect(request(20)).rejects.toThrow("still running");
  while (!existsSync(at("started")));
  const last = request();
  vi.advanceTimersByTime(30_000);
  await expect(last).rejects.toThrow("timed out after 30 s");
  await childExit;
  expect(runs()).toBe(1);
});

it("a credential file that blocks causes a timeout, and leaves the thread pool usable", async () => {
  await configure("", {}, { tokenFile: "pipe" });
  execFileSync("mkfifo", [at("pipe")]);
  const env = { KUBECONFIG: at("config") };
  const { timeout } = AbortSignal;
  const shortened = vi.spyOn(AbortSignal, "timeout").mockImplementation(() => timeout.call(AbortSignal, 10));
  for (let count = 0; count < 10; count++) await expect(loadCredentials(env)).rejects.toThrow("timed out");
  shortened.mockRestore();
  const [loaded] = await Promise.all([loadCredentials(env), writeFile(at("pipe"), "late\n")]);
  expect(loaded.token).toBe("late");
  rmSync(at("pipe"));
  await expect(loadCredentials(env)).rejects.toThrow(/Failed to load KUBECONFIG: ENOENT/);
});
