import { setImmediate as nextRound } from "node:timers/promises";
import type { HistoryMessage, NodeRole } from "@ringrift/protocol";
import { eventId } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { EventExchange } from "./event-exchange.ts";
import { EventLog } from "./event-log.ts";
import { MemoryStore } from "./memory-store.ts";

interface Program {
  readonly id: string;
  readonly role: NodeRole;
  readonly store: MemoryStore;
  log: EventLog;
  exchange: EventExchange;
}

interface OnTheWay {
  readonly from: Program;
  readonly to: Program;
  readonly message: HistoryMessage;
}

/** Programs whose messages get lost, and whose connections break, as told. */
class Network {
  readonly programs: Program[] = [];
  readonly #apart = new Set<string>();
  #onTheWay: OnTheWay[] = [];
  #starts = 0;
  /** Messages that were carried. */
  carried = 0;
  /** Whether the next message gets lost. */
  loses: () => boolean = () => false;

  async add(id: string, role: NodeRole, store = new MemoryStore()): Promise<Program> {
    const program = { id, role, store } as Program;
    await this.#start(program);
    this.programs.push(program);
    return program;
  }

  /** Ends a program and starts it again with what it has on its disk. */
  async restart(program: Program): Promise<void> {
    await this.#start(program);
    for (const other of this.programs) if (other !== program) this.greet(program, other);
  }

  connect(a: Program, b: Program): void {
    this.#apart.delete(key(a, b));
    this.greet(a, b);
  }

  separate(a: Program, b: Program): void {
    this.#apart.add(key(a, b));
  }

  greet(a: Program, b: Program): void {
    if (!this.#areConnected(a, b)) return;
    if (b.role === "server") void a.exchange.greet(b.id);
    if (a.role === "server") void b.exchange.greet(a.id);
  }

  /** Carries messages until there are none, and lets the servers compare now and then, as they do. */
  async settle(rounds = 200): Promise<void> {
    for (let round = 0; round < rounds; round += 1) {
      await nextRound();
      const messages = this.#onTheWay;
      this.#onTheWay = [];
      this.carried += messages.length;
      for (const { from, to, message } of messages)
        if (this.#areConnected(from, to) && !this.loses())
          await to.exchange.receive(from.id, from.role, message);
      if (round % 10 === 9)
        for (const { role, exchange } of this.programs) if (role === "server") exchange.tick();
    }
  }

  async #start(program: Program): Promise<void> {
    this.#starts += 1;
    const { id, store } = program;
    const log = new EventLog({ emitter: id, start: this.#starts, store, wallSeconds: () => 1000 });
    await log.open();
    program.log = log;
    program.exchange = new EventExchange({
      log,
      wallSeconds: () => 1000,
      pauseMs: 0,
      send: (message, to) => {
        for (const other of this.programs)
          if (other !== program && (to === null ? other.role === "server" : other.id === to))
            this.#onTheWay.push({ from: program, to: other, message });
      },
    });
  }

  #areConnected(a: Program, b: Program): boolean {
    return (a.role === "server" || b.role === "server") && !this.#apart.has(key(a, b));
  }
}

function key(a: Program, b: Program): string {
  return [a.id, b.id].sort().join(" ");
}

function identities({ store }: Program): string[] {
  return store.events.map(eventId).sort();
}

function happen({ log, id }: Program, times = 1): void {
  for (let time = 0; time < times; time += 1)
    log.record({ name: "NODE_DOWN", data: { nodeId: id, reason: "silent" } }, 1000, null);
}

describe("servers and agents that exchange events", () => {
  it("brings every event to every server, each once", async () => {
    const network = new Network();
    const [a, b, agent] = [
      await network.add("a", "server"),
      await network.add("b", "server"),
      await network.add("gpu", "agent"),
    ];
    happen(a, 3);
    happen(agent, 500);
    await network.settle();
    expect(identities(a)).toHaveLength(503);
    expect(identities(b)).toEqual(identities(a));
    expect(identities(agent)).toHaveLength(500);
  });

  it("keeps and relays the unknown events and fields of a later version", async () => {
    const network = new Network();
    const [a, b] = [await network.add("a", "server"), await network.add("b", "server")];
    const events = [
      { number: 1, time: 1000, epoch: null, name: "NOVELTY", data: { size: [1, 2] } },
      {
        number: 2,
        time: 1000,
        epoch: null,
        name: "NODE_DOWN",
        data: { nodeId: "x", reason: "", novelty: 1 },
      },
    ];
    const range = { emitter: "later", start: 1, after: 0, upTo: 2 };
    await a.exchange.receive("later", "agent", {
      type: "events",
      sentAt: 1000,
      ...range,
      events,
      more: false,
    });
    await network.settle();
    for (const { store } of [a, b]) expect(store.events).toMatchObject(events);
  });

  it("gives a server that comes back what it missed, and the others what only that one had", async () => {
    const network = new Network();
    const [a, b] = [await network.add("a", "server"), await network.add("b", "server")];
    network.separate(a, b);
    happen(a, 450);
    happen(b, 5);
    await network.settle();
    expect(identities(b)).toHaveLength(5);
    await network.restart(a);
    network.connect(a, b);
    await network.settle();
    expect(identities(a)).toHaveLength(455);
    expect(identities(b)).toEqual(identities(a));
  });

  it("goes on with an emitter whose oldest events nobody keeps any more", async () => {
    const network = new Network();
    const [a, agent] = [
      await network.add("a", "server"),
      await network.add("gpu", "agent", new MemoryStore(10)),
    ];
    network.separate(a, agent);
    happen(agent, 50);
    await network.settle();
    network.connect(a, agent);
    await network.settle();
    happen(agent);
    await network.settle();
    expect(identities(a)).toHaveLength(11);
  });

  it("comes to rest after a program has started again and again while one server was away", async () => {
    const network = new Network();
    const [a, b, agent] = [
      await network.add("a", "server"),
      await network.add("b", "server"),
      await network.add("gpu", "agent"),
    ];
    const startAgain = async (times: number): Promise<void> => {
      for (let start = 0; start < times; start += 1) {
        await network.restart(agent);
        happen(agent);
        await network.settle(3);
      }
    };
    network.separate(a, b);
    network.separate(agent, b);
    await startAgain(120);
    network.separate(agent, a);
    network.connect(agent, b);
    await startAgain(110);
    for (const [one, other] of pairs(network)) network.connect(one, other);
    await network.settle();
    network.carried = 0;
    await network.settle();
    expect(network.carried).toBe(0);
    const last = agent.store.events.slice(-100).map(eventId);
    for (const { log } of [a, b]) {
      const listed = log.newest.map(eventId);
      expect(listed).toEqual([...new Set(listed)]);
      expect(listed).toEqual(expect.arrayContaining(last));
    }
  });

  it("lets an agent speak for itself alone", async () => {
    const network = new Network();
    const [a, agent] = [await network.add("a", "server"), await network.add("gpu", "agent")];
    const event = { number: 1, time: 1000, epoch: null, name: "NODE_DOWN", data: {} };
    await a.exchange.receive("gpu", "agent", {
      type: "events",
      sentAt: 1000,
      emitter: "another",
      start: 1,
      after: 0,
      upTo: 1,
      events: [event],
      more: false,
    });
    await agent.exchange.receive("a", "server", { type: "have", starts: [] });
    expect(identities(a)).toEqual([]);
  });

  it("corrects the times of an emitter whose clock is wrong", async () => {
    const network = new Network();
    const a = await network.add("a", "server");
    const event = { number: 1, time: 4600, epoch: null, name: "NODE_DOWN", data: {} };
    await a.exchange.receive("b", "server", {
      type: "events",
      sentAt: 4610,
      emitter: "b",
      start: 1,
      after: 0,
      upTo: 1,
      events: [event],
      more: false,
    });
    expect(a.store.events[0]?.time).toBe(990);
  });

  it("loses no event that is on any disk, whatever messages are lost and whoever restarts", async () => {
    let restarts = 0;
    for (let seed = 1; seed <= 40; seed += 1) {
      const random = randomOf(seed);
      const network = new Network();
      for (const id of ["a", "b", "c"]) await network.add(id, "server");
      for (const id of ["gpu-1", "gpu-2"]) await network.add(id, "agent");
      network.loses = () => random() < 0.3;
      for (let step = 0; step < 30; step += 1) restarts += await mishap(network, random);
      network.loses = () => false;
      for (const [one, other] of pairs(network)) network.connect(one, other);
      await network.settle(400);
      const recorded = [...new Set(network.programs.flatMap(identities))].sort();
      for (const server of network.programs.filter(({ role }) => role === "server"))
        expect(identities(server), `seed ${seed}`).toEqual(recorded);
    }
    expect(restarts).toBeGreaterThan(20);
  });
});

/** Something happens, or a connection breaks or comes back, or a program restarts. Returns the number of restarts. */
async function mishap(network: Network, random: () => number): Promise<number> {
  const [one, other] = pick(pairs(network), random);
  const what = random();
  if (what < 0.5) happen(pick([one, other], random), 1 + Math.floor(random() * 300));
  else if (what < 0.6) await network.restart(one);
  else if (what < 0.8) network.separate(one, other);
  else network.connect(one, other);
  await network.settle(3);
  return what >= 0.5 && what < 0.6 ? 1 : 0;
}

function pairs({ programs }: Network): [Program, Program][] {
  return programs.flatMap((one, index) =>
    programs.slice(index + 1).map((other): [Program, Program] => [one, other]),
  );
}

function pick<Item>(items: readonly Item[], random: () => number): Item {
  return items[Math.floor(random() * items.length)] as Item;
}

/** The same numbers for the same seed. */
function randomOf(seed: number): () => number {
  let state = seed * 2_654_435_761;
  return () => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) >>> 0;
    return ((state ^ (state >>> 13)) >>> 0) / 2 ** 32;
  };
}
