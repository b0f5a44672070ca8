import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { NodeHour } from "@ringrift/protocol";
import { Validator } from "@seriousme/openapi-schema-validator";
import { Ajv2020 } from "ajv/dist/2020.js";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";

interface Operation {
  readonly servers?: unknown;
  readonly responses: Readonly<
    Record<string, { readonly content: Readonly<Record<string, { readonly schema?: { $ref: string } }>> }>
  >;
}
type Paths = Readonly<Record<string, Readonly<Record<string, Operation>>>>;

const directory = mkdtempSync(join(tmpdir(), "ringrift-api-"));
const ids: Readonly<Record<string, string>> = { id: "agent-1", name: "worker", stage: "training" };
const ajv = new Ajv2020({ strict: false });
let cluster: Cluster;
let paths: Paths;

beforeAll(async () => {
  const daemonsFile = join(directory, "daemons.yaml");
  writeFileSync(
    daemonsFile,
    "daemons:\n  - name: worker\n    command: [/bin/sh, -c, 'echo hello; exec sleep 1000']\n",
  );
  cluster = await startCluster({
    servers: 1,
    agents: 1,
    hostOf: (id, folder) => new TrainingHost(folder, { name: id }),
    agentEnv: { RINGRIFT_DAEMONS_FILE: daemonsFile },
  });
  await waitFor("GPUs, a daemon and the alerts, as the server sees them", async () => {
    const [server] = cluster.servers;
    const status = await server?.status();
    const hasAlerts = (await fetch(`${server?.url}/v1/alerts`)).ok;
    const hasGpus = status?.nodes.some(({ gpus }) => (gpus?.total ?? 0) > 0);
    return hasAlerts && hasGpus && status?.daemons[0]?.state === "running" ? true : null;
  });
  const document = (await (await fetch(`${cluster.servers[0]?.url}/openapi.json`)).json()) as {
    readonly paths: Paths;
  };
  expect(await new Validator().validate(structuredClone(document))).toMatchObject({ valid: true });
  paths = document.paths;
  ajv.addSchema(closed(document), "api");
});
afterAll(async () => {
  // Daemons outlive an agent that is killed, and so would that of this test.
  await cluster?.agents[0]?.program.kill("SIGTERM");
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** The same document, by which an answer with a field that is not described is wrong. */
function closed(value: unknown): object {
  return JSON.parse(
    JSON.stringify(value, (_key, part) =>
      part?.type === "object" && part.properties !== undefined
        ? { ...part, additionalProperties: false }
        : part,
    ),
  );
}

/** Makes a call and says what differs from its description. */
async function differences(method: string, path: string, body?: object): Promise<string[]> {
  const operation = paths[path]?.[method.toLowerCase()];
  const program = operation?.servers === undefined ? cluster.servers[0] : cluster.agents[0];
  const url = `${program?.url}${path.replace(/\{(\w+)\}/g, (_all, name) => ids[name] ?? name)}`;
  const response = await fetch(url, {
    method,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const { status } = response;
  const type = response.headers.get("content-type")?.split(";")[0] ?? "";
  const text = type === "text/event-stream" ? await firstEvents(response) : await response.text();
  const described = operation?.responses[status]?.content[type];
  if (described === undefined) return [`${method} ${path}: ${status} ${type} is not described: ${text}`];
  const parts =
    type === "text/event-stream"
      ? [...text.matchAll(/^event: (summary|nodes)\ndata: (.*)$/gm)].map(([, event = "", data = ""]) => ({
          schema: `#/components/schemas/${event === "nodes" ? "LiveNodes" : "LiveSummary"}`,
          data,
        }))
      : described.schema === undefined
        ? []
        : [{ schema: described.schema.$ref, data: text }];
  return parts.flatMap(({ schema, data }) => {
    const check = ajv.compile({ $ref: `api${schema}` });
    check(JSON.parse(data));
    return (check.errors ?? []).map(
      (error) => `${method} ${path}: ${ajv.errorsText([error])} ${JSON.stringify(error.params)}`,
    );
  });
}

/** A stream never ends: all up to the first event that tells the time. */
async function firstEvents(response: Response): Promise<string> {
  let text = "";
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk).toString();
    if (/^event: time$/m.test(text)) break;
  }
  return text;
}

it("every GET call answers as it is described", async () => {
  const silence = { node: "agent-*", durationSeconds: 60 };
  const found = [
    await differences("POST", "/v1/silences", silence),
    await differences("POST", "/v1/pipeline/{stage}", { step: 1 }),
  ];
  const calls = Object.keys(paths).filter((path) => paths[path]?.get !== undefined);
  expect(calls.length).toBeGreaterThan(20);
  for (const path of calls) found.push(await differences("GET", path));
  expect(found.flat()).toEqual([]);
});

it("calls that change a node or a daemon answer as they are described", async () => {
  const found: string[][] = [];
  for (const act of ["stop", "start", "restart"])
    found.push(await differences("POST", `/v1/daemons/{name}/${act}`));
  for (const act of ["accept", "retire", "unretire"])
    found.push(await differences("POST", `/v1/nodes/{id}/${act}`));
  found.push(await differences("POST", "/v1/nodes/forget", { nodes: ["agent-1"] }));
  expect(found.flat()).toEqual([]);
});

it("the last hour of a node has the values that its real checks took", async () => {
  const hour = await waitFor("a run of each check", async () => {
    const answer = (await (
      await fetch(`${cluster.servers[0]?.url}/v1/nodes/agent-1/hour`)
    ).json()) as NodeHour;
    return [...answer.gpus, ...answer.host].every(({ at }) => at.length > 0) ? answer : null;
  });
  const gpus = hour.gpus.flatMap(({ use, celsius, memory, watts }) => [
    use[0],
    celsius[0],
    memory[0],
    watts[0],
  ]);
  expect(gpus).toEqual(new Array(8 * 4).fill(expect.any(Number)));
  // A rate needs two runs.
  expect(hour.host.map(({ values }) => values[0])).toEqual([
    expect.any(Number),
    expect.any(Number),
    null,
    null,
  ]);
});
