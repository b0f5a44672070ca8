import type { ServerResponse } from "node:http";
import type { ListedEvent } from "@ringrift/protocol";
import { toCloudEvent } from "@ringrift/protocol/internal";
import { afterEach, describe, expect, it } from "vitest";
import { nodesResponse, onTerminal, ringrift, SmallServer, StartedCli } from "../cli.test.kit.ts";

const now = Math.floor(Date.now() / 1000);

/** What happened to a node, as its agent or a server numbered it. */
function event(number: number, fields: Partial<ListedEvent> = {}): ListedEvent {
  const data = { nodeId: `gpu-${number}`, reason: "no heartbeat" };
  return {
    seq: 0,
    emitter: "s1",
    start: 1,
    number,
    name: "NODE_DOWN",
    time: now - 60,
    epoch: "1.1",
    data,
    ...fields,
  };
}

/** A server that keeps events in the order in which it got them, and answers as `GET /v1/events` is described. */
class EventServer {
  readonly events: ListedEvent[] = [];
  /** Queries of all calls. */
  readonly asked: URLSearchParams[] = [];
  readonly #streams = new Map<ServerResponse, URLSearchParams>();
  readonly #id: string;
  readonly #http: SmallServer;
  url = "";
  /** Number of answers after which it crashes. */
  crashAfter = Number.POSITIVE_INFINITY;

  constructor(id: string) {
    this.#id = id;
    this.#http = new SmallServer((request, response) => {
      if (request.url === "/v1/nodes") return void response.end(nodesResponse);
      const query = new URL(request.url ?? "", "http://server").searchParams;
      this.asked.push(query);
      if (this.asked.length > this.crashAfter) return this.kill();
      if (request.headers.accept !== "text/event-stream") {
        const events = this.#page(query);
        const lastSeq = this.events.at(-1)?.seq ?? 0;
        response.setHeader("content-type", "application/json");
        response.end(JSON.stringify({ schema: "ringrift.events/1", events, truncated: false, lastSeq }));
        return;
      }
      const [seq, from] = String(request.headers["last-event-id"] ?? "").split("@");
      if (from !== undefined) query.set("after", String(Number(seq) - (from === this.#id ? 0 : 60_000)));
      response.writeHead(200, { "content-type": "text/event-stream" }).flushHeaders();
      for (const each of this.#page(query)) this.#send(response, each);
      this.#streams.set(response, query);
    });
  }

  async start(): Promise<this> {
    this.url = await this.#http.start();
    return this;
  }

  get readers(): number {
    return this.#streams.size;
  }

  /** Takes an event over, at a time in milliseconds after the first second of the test. */
  take(at: number, taken: ListedEvent): void {
    const listed = { ...taken, seq: now * 1000 + at };
    this.events.push(listed);
    for (const [response, query] of this.#streams) if (fits(listed, query)) this.#send(response, listed);
  }

  kill(): void {
    this.#http.kill();
  }

  #send(response: ServerResponse, sent: ListedEvent): void {
    response.write(
      `id: ${sent.seq}@${this.#id}\nevent: ${sent.name}\ndata: ${JSON.stringify(toCloudEvent(sent))}\n\n`,
    );
  }

  #page(query: URLSearchParams): ListedEvent[] {
    const limit = Number(query.get("limit") ?? 1000);
    const found = this.events.filter((each) => fits(each, query));
    return query.has("after") || query.has("since") ? found.slice(0, limit) : found.slice(-limit);
  }
}

function fits({ seq, time, name, data }: ListedEvent, query: URLSearchParams): boolean {
  return (
    seq > Number(query.get("after") ?? 0) &&
    time >= Number(query.get("since") ?? 0) &&
    time < Number(query.get("until") ?? Number.POSITIVE_INFINITY) &&
    (query.get("node") ?? data.nodeId) === data.nodeId &&
    (query.get("name") ?? name).split(",").includes(name)
  );
}

const servers: EventServer[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.kill();
});

async function startServer(id: string): Promise<EventServer> {
  const server = await new EventServer(id).start();
  servers.push(server);
  return server;
}

const numbers = (stdout: string): number[] =>
  stdout
    .split("\n")
    .slice(0, -1)
    .map((line) => Number(JSON.parse(line).id.split("/").at(-1)));

describe("ringrift events", () => {
  it("filters by a node list, even if other nodes fill the latest page", async () => {
    const server = await startServer("s1");
    for (let number = 1; number <= 1100; number += 1) server.take(number, event(number));
    const run = (...args: string[]) => ringrift([server.url], "events", "--json-lines", "--node", ...args);
    expect(numbers((await run("GPU-[1,3]")).stdout)).toEqual([1, 3]);
    expect(numbers((await run("gpu-3,gpu-1,gpu-2", "--limit", "2")).stdout)).toEqual([2, 3]);
    // Only the history contains this node.
    expect(numbers((await run("gpu-50")).stdout)).toEqual([50]);
    expect(await run("gpu-01")).toMatchObject({
      code: 0,
      stdout: "",
      stderr: expect.stringContaining("No node matches gpu-01"),
    });
  });

  it("shows the newest events: when, what, about which node, and why", async () => {
    const server = await startServer("s1");
    for (let number = 1; number <= 150; number += 1) server.take(number, event(number));
    const { stdout, stderr, code } = await onTerminal([server.url], "events");
    const lines = stdout
      .trim()
      .split("\n")
      .filter((line) => /^\d/.test(line));
    expect(code).toBe(0);
    expect(lines).toHaveLength(20);
    expect(lines.at(-1)).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ {2}Node down +gpu-150 +no heartbeat$/);
    expect(stderr).toContain("use --since");
    const all = await ringrift([server.url], "events", "--all");
    expect(all.stdout.trim().split("\n")).toHaveLength(150);
  });

  it("shows all events since a time, of one node, with the names that were asked for", async () => {
    const server = await startServer("s1");
    server.take(1, event(1, { time: now - 9000 }));
    server.take(2, event(2, { name: "NODE_UP" }));
    server.take(3, event(3, { data: { nodeId: "gpu-2", reason: "pulled" } }));
    server.take(4, event(4));
    const all = await ringrift(
      [server.url],
      "events",
      "--since",
      "2h",
      "--name",
      "node_down",
      "--name",
      "NODE_UP",
      "--json-lines",
    );
    expect(numbers(all.stdout)).toEqual([2, 3, 4]);
    const some = await ringrift(
      [server.url],
      "events",
      "--since",
      "2h",
      "--node",
      "gpu-2",
      "--name",
      "NODE_DOWN,NODE_UP",
      "--json",
    );
    expect(JSON.parse(some.stdout)).toMatchObject({
      schema: "ringrift.events/1",
      events: [{ number: 2 }, { number: 3 }],
    });
    const newest = await ringrift([server.url], "events", "--since", "2h", "--limit", "2", "--json");
    expect(JSON.parse(newest.stdout).events.map(({ number }: ListedEvent) => number)).toEqual([3, 4]);
    const none = await ringrift([server.url], "events", "--node", "gpu-7", "--json");
    expect(JSON.parse(none.stdout)).toMatchObject({ events: [], lastSeq: now * 1000 + 4 });
  });

  it("refuses what it does not understand, and names what was most likely meant", async () => {
    const name = await ringrift([], "events", "--name", "NODE_DWN");
    expect(name).toMatchObject({ code: 64, stderr: expect.stringContaining("Did you mean NODE_DOWN?") });
    const time = await ringrift([], "events", "--since", "2026-13-01");
    expect(time).toMatchObject({ code: 64, stderr: expect.stringContaining("1h30m") });
    expect((await ringrift([], "events", "--limit", "1001")).code).toBe(64);
    expect((await ringrift([], "events", "--follow", "--until", "2h")).code).toBe(64);
  });

  it("exports events that do not fit into one answer, also when a server dies meanwhile, and none twice", async () => {
    const [first, second] = [await startServer("s1"), await startServer("s2")];
    for (let number = 1; number <= 2500; number += 1) {
      first.take(number * 100, event(number));
      // The other server got each a little earlier.
      second.take(number * 100 - 700, event(number));
    }
    first.crashAfter = 1;
    const { stdout, code } = await ringrift([first.url, second.url], "events", "--json-lines");
    expect(code).toBe(0);
    expect(numbers(stdout)).toEqual(Array.from({ length: 2500 }, (_, index) => index + 1));
  });
});

describe("ringrift events --follow", () => {
  it("goes on at the next server when one dies, and loses and repeats nothing", async () => {
    const [first, second] = [await startServer("s1"), await startServer("s2")];
    const both = (at: number, number: number): void => {
      first.take(at, event(number));
      second.take(at + 500, event(number));
    };
    both(0, 1);
    both(70_000, 2);
    const follow = new StartedCli(["events", "--follow", "--json-lines"], [first.url, second.url]);
    await follow.until(({ stdout }) => numbers(stdout).length === 2 && first.readers === 1);
    both(71_000, 3);
    await follow.until(({ stdout }) => numbers(stdout).length === 3);
    // Happened while the reader is on its way from one server to the other.
    second.take(71_200, event(4));
    first.kill();
    await follow.until(() => second.readers === 1);
    second.take(72_000, event(5));
    await follow.until(({ stdout }) => numbers(stdout).length === 5);
    const { code, stdout, stderr } = await follow.interrupt();
    expect(code).toBe(0);
    expect(numbers(stdout)).toEqual([1, 2, 3, 4, 5]);
    expect(stderr).toContain(`Lost connection to ${first.url}; trying ${second.url}.`);
  });

  it("goes on although the first server died before it sent anything", async () => {
    const [first, second] = [await startServer("s1"), await startServer("s2")];
    first.take(500, event(1));
    second.take(0, event(1));
    const follow = new StartedCli(
      ["events", "--follow", "--json-lines", "--name", "NODE_DOWN"],
      [first.url, second.url],
    );
    await follow.until(() => first.readers === 1);
    second.take(100, event(2));
    second.take(101, event(3, { name: "NODE_UP" }));
    first.kill();
    await follow.until(({ stdout }) => numbers(stdout).length === 2);
    expect(numbers((await follow.interrupt()).stdout)).toEqual([1, 2]);
  });

  it("waits for a server that dies between its first answer and the stream", async () => {
    const server = await startServer("s1");
    server.take(0, event(1));
    server.crashAfter = 1;
    const follow = new StartedCli(["events", "--follow", "--json-lines"], [server.url]);
    await follow.until(({ stderr }) => stderr.includes("retrying"));
    expect(await follow.interrupt()).toMatchObject({ code: 0 });
  });
});
