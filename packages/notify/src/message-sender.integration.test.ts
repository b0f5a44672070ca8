import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Notification, ReceiverSettings } from "@ringrift/protocol";
import { afterEach, describe, expect, it, vi } from "vitest";
import { AlertMessages, type AlertSource } from "./alert-messages.ts";
import { notification } from "./notification.test.kit.ts";
import { startMailServer } from "./receivers/email/mail-server.test.kit.ts";
import { completeReceiver } from "./settings.ts";

const closing: (() => void)[] = [];
afterEach(() => {
  for (const close of closing.splice(0)) close();
});

/** A service whose answers a test chooses; 0 ends the connection without one. */
interface Service {
  readonly url: string;
  readonly titles: string[];
  /** Of the events. */
  readonly ids: string[];
  status: number;
  /** Messages whose title has this text are refused. */
  refused: string | null;
  holdMs: number;
}

async function service(): Promise<Service> {
  const state = {
    url: "",
    titles: [] as string[],
    ids: [] as string[],
    status: 200,
    refused: null as string | null,
    holdMs: 0,
  };
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk: Buffer) => {
      body += chunk.toString("utf8");
    });
    request.on("end", () => {
      if (request.method === "GET") {
        state.titles.push("a call");
        response.end("OK");
        return;
      }
      const { id, data } = JSON.parse(body) as {
        readonly id: string;
        readonly data: { readonly title: string; readonly lines: string[] };
      };
      state.ids.push(id);
      state.titles.push(
        `${data.title}${data.lines.some((line) => line.startsWith("This may be a duplicate")) ? " (repeat)" : ""}`,
      );
      const { holdMs, refused } = state;
      const status = refused !== null && data.title.includes(refused) ? 400 : state.status;
      if (status === 0) request.socket.destroy();
      else setTimeout(() => response.writeHead(status).end(status === 200 ? "taken" : "no"), holdMs);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  closing.push(() => {
    server.closeAllConnections();
    server.close();
  });
  state.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return state;
}

/** One server that leads, with a clock that runs only when the test says so. */
class Server {
  notifications: Notification[] = [];
  now = 1000;
  readonly facts = {
    isLeader: true,
    isWaking: false,
    leaderId: "a" as string | null,
    epoch: "0.7",
    members: [{ id: "a", role: "server", link: "alive" }],
  };
  receivers: readonly ReceiverSettings[] = [];
  readonly messages: AlertMessages;

  constructor(
    file: ConstructorParameters<typeof AlertMessages>[0]["file"] = {
      load: () => null,
      save: () => undefined,
    },
  ) {
    const source: AlertSource = {
      notifications: () => this.notifications,
      changeNotification: (id, next) => {
        this.notifications = this.notifications.map((item) => (item.id === id ? next(item) : item));
      },
      isHandled: () => false,
      adviseOn: () => ({ effects: [], command: null }),
      notifiedAlerts: () => [],
      leaderView: () => null,
    };
    this.messages = new AlertMessages({
      cluster: "test",
      nodeId: "a",
      servers: () => this.facts,
      alerts: () => source,
      receivers: () => this.receivers,
      pageUrl: null,
      nowSeconds: () => this.now,
      wallSeconds: () => this.now,
      file,
    });
  }

  add(name: string, target: string, type = "webhook"): void {
    this.receivers = [...this.receivers, completeReceiver({ name, type, target })];
  }

  /** Lets time pass, some seconds each time, until it is so. */
  async until(isSo: () => boolean, stepSeconds = 1): Promise<void> {
    while (!isSo()) {
      this.now += stepSeconds;
      this.messages.run();
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
  }

  stateOf(id: string): readonly string[] {
    const found = this.notifications.find((item) => item.id === id);
    return (found?.deliveries ?? []).map(({ receiver, state }) => `${receiver} ${state}`);
  }
}

describe("the messages to a receiver", () => {
  it("are sent again until they are taken, and a refused one is no repeat", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    target.status = 503;
    server.notifications = [notification()];
    await server.until(() => target.titles.length === 3);
    expect(server.messages.rows()).toMatchObject([{ name: "ops", state: "fails", waiting: 1 }]);
    expect(server.messages.faults()).toEqual([]);
    const minuteLater = server.now + 60;
    await server.until(() => server.now > minuteLater);
    expect(server.messages.faults()).toMatchObject([
      { kind: "messages_not_taken", subject: "receiver:ops", evidence: expect.stringContaining("503") },
    ]);
    target.status = 200;
    await server.until(() => server.stateOf("k3f9a8b7c6").includes("ops told"));
    expect(server.messages.faults()).toEqual([]);
    expect(new Set(target.titles)).toHaveLength(1);
    expect(target.titles[0]).not.toContain("repeat");
  });

  it("wait while their server wakes from a standstill, which is no time without a leader", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    server.facts.members = ["a", "b"].map((id) => ({ id, role: "server", link: "alive" }));
    server.notifications = [notification()];
    server.now += 1;
    // It stands still between its note and the message.
    server.messages.run();
    server.facts.isWaking = true;
    const woken = server.now + 600;
    await server.until(() => server.now > woken, 5);
    Object.assign(server.facts, { isWaking: false, isLeader: false, leaderId: null });
    await server.until(() => server.now > woken + 50);
    expect(target.titles).toEqual([]);
    Object.assign(server.facts, { isLeader: true, leaderId: "a" });
    await server.until(() => target.titles.length === 1);
  });

  it("are unhealthy only while one waits that a receiver does not take", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    target.status = 503;
    server.notifications = [notification()];
    await server.until(() => server.messages.faults().length > 0, 10);
    expect(server.messages.healthCheck()).toMatchObject({
      status: "degraded",
      message: "notifications to receiver ops are failing",
    });
    server.notifications = [];
    const later = server.now + 600;
    await server.until(() => server.now > later, 10);
    expect(server.messages.healthCheck().isHealthy).toBe(true);
  });

  it("say so when they may have arrived before", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    target.status = 0;
    server.notifications = [notification()];
    await server.until(() => target.titles.length === 1);
    target.status = 200;
    await server.until(() => server.stateOf("k3f9a8b7c6").includes("ops told"));
    expect(target.titles.map((title) => title.endsWith("(repeat)"))).toEqual([false, true]);
  });

  it("are sent twice at most to a mail server that takes them and never says so", async () => {
    const server = new Server();
    const mailServer = await startMailServer((command) => (command === "MAIL_TEXT" ? null : undefined));
    closing.push(mailServer.close);
    server.add("ops", `smtp://127.0.0.1:${mailServer.port}?from=a@example.org&to=b@example.org`, "email");
    server.notifications = [notification()];
    await server.until(() => server.stateOf("k3f9a8b7c6").includes("ops told"));
    const later = server.now + 600;
    await server.until(() => server.now > later, 10);
    expect(mailServer.mails.map((mail) => mail.includes("This may be a duplicate"))).toEqual([false, true]);
  });

  it("are marked as repeats when an earlier leader may have sent them", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    const delivery = { receiver: "ops", state: "sending", nodes: 1, severity: "critical", at: 0 } as const;
    server.notifications = [notification({ deliveries: [delivery] })];
    await server.until(() => target.titles.length === 1);
    expect(target.titles[0]).toMatch(/\(repeat\)$/);
  });

  it("do not wait for a receiver that is slow", async () => {
    const server = new Server();
    const [slow, quick] = [await service(), await service()];
    slow.holdMs = 60_000;
    server.add("slow", slow.url);
    server.add("quick", quick.url);
    server.notifications = ["a", "b", "c"].map((id) => notification({ id, node: id }));
    await server.until(
      () =>
        slow.titles.length === 3 &&
        server.notifications.every(({ id }) => server.stateOf(id).includes("quick told")),
    );
    expect(server.stateOf("a")).toContain("slow sending");
  });

  it("do not wait for one that the receiver refuses", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    target.refused = "poison";
    server.notifications = [notification({ id: "a", node: "poison" })];
    await server.until(() => target.titles.length === 6);
    server.notifications.push(notification({ id: "b", node: "gpu-04", severity: "warning" }));
    // Time stands still: the other message waits for nothing.
    await server.until(() => server.stateOf("b").includes("ops told"), 0);
    expect(target.titles.at(-1)).toContain("gpu-04");
    expect(server.messages.rows()).toMatchObject([
      { state: "fails", answer: expect.stringContaining("400") },
    ]);
  });

  it("say later what has changed while the first answer was awaited", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    target.holdMs = 20;
    server.notifications = [notification({ severity: "warning" })];
    server.messages.run();
    server.notifications = server.notifications.map((item) => ({ ...item, severity: "critical" }));
    await server.until(() => target.titles.length === 2);
    expect(target.titles).toEqual([expect.stringMatching(/^WARNING/), expect.stringMatching(/^CRITICAL/)]);
  });

  it("are not forgotten by a server that has just started: it knows its receivers at once", () => {
    const server = new Server();
    server.add("ops", "http://127.0.0.1:9/");
    expect(server.messages.receivers()).toEqual(["ops"]);
  });

  it("are not sent by a server that does not lead", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    server.facts.isLeader = false;
    server.notifications = [notification()];
    const later = server.now + 50;
    await server.until(() => server.now > later);
    expect(target.titles).toEqual([]);
  });

  it("are on standby beside an Alertmanager, unless they are asked for", () => {
    const server = new Server();
    server.add("ops", "http://127.0.0.1:9/");
    server.receivers = [
      ...server.receivers,
      completeReceiver({
        name: "both",
        type: "webhook",
        target: "http://127.0.0.1:9/",
        besideAlertmanager: true,
      }),
      completeReceiver({ type: "alertmanager", target: "http://127.0.0.1:9/" }),
    ];
    expect(server.messages.rows().map(({ name, state }) => `${name} ${state}`)).toEqual([
      "ops off",
      "both unknown",
      "alertmanager unknown",
    ]);
  });
});

describe("without a leader for a minute", () => {
  it("a server that stands aside says nothing, and waits its minute once it takes part", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    Object.assign(server.facts, { isLeader: false, leaderId: null, isExcluded: true });
    await server.until(() => server.now > 1600, 30);
    Object.assign(server.facts, { isExcluded: false });
    const joinedAt = server.now;
    await server.until(() => server.now > joinedAt + 50);
    expect(target.titles).toEqual([]);
    await server.until(() => target.titles.length === 1);
  });

  it("each server says so once, and once that there is one again", async () => {
    const server = new Server();
    const target = await service();
    server.add("ops", target.url);
    Object.assign(server.facts, { isLeader: false, leaderId: null });
    await server.until(() => target.titles.length === 1);
    const firstAt = server.now;
    await server.until(() => server.now > firstAt + 3600, 30);
    Object.assign(server.facts, { leaderId: "b" });
    await server.until(() => target.titles.length === 2);
    await server.until(() => server.now > firstAt + 7200, 30);
    expect(target.titles).toEqual([
      expect.stringMatching(/^CRITICAL test: the cluster has no leader, so alerting is suspended, since/),
      expect.stringMatching(/^RESOLVED test: the cluster has no leader/),
    ]);
    expect(firstAt).toBeGreaterThanOrEqual(1060);
  });

  it("the second server marks its message, and a third one is silent", async () => {
    const told: string[][] = [];
    for (const others of [["0"], ["0", "1"]]) {
      const server = new Server();
      const target = await service();
      server.add("ops", target.url);
      server.facts.members.push(...others.map((id) => ({ id, role: "server", link: "alive" })));
      Object.assign(server.facts, { isLeader: false, leaderId: null });
      await server.until(() => server.now > 1300, 5);
      told.push(target.titles);
    }
    expect(told).toEqual([[expect.stringMatching(/\(repeat\)$/)], []]);
  });

  const etcdOutage = { summary: "no leader: etcd is unreachable", action: "Check etcd.", evidence: "" };

  it("each etcd outage is its own event and names etcd until it resolves, even in the same epoch", async () => {
    const server = new Server();
    const { url, ids, titles } = await service();
    server.add("ops", url);
    for (const sent of [0, 2]) {
      Object.assign(server.facts, { isLeader: false, leaderId: null, outage: etcdOutage, outageSenders: [] });
      await server.until(() => ids.length === sent + 1);
      Object.assign(server.facts, { outage: undefined, outageSenders: undefined });
      server.messages.run();
      Object.assign(server.facts, { leaderId: "b" });
      await server.until(() => ids.length === sent + 2 && server.messages.rows()[0]?.waiting === 0);
    }
    expect(new Set(ids)).toHaveLength(4);
    expect(titles).toEqual(Array(4).fill(expect.stringContaining("etcd is unreachable")));
  });

  it("the second server reports an etcd outage only if the first one is gone", async () => {
    const server = new Server();
    const { url, titles } = await service();
    server.add("ops", url);
    const first = { id: "0", role: "server", link: "alive" };
    server.facts.members.push(first);
    Object.assign(server.facts, {
      isLeader: false,
      leaderId: null,
      outage: etcdOutage,
      outageSenders: ["0"],
    });
    await server.until(() => server.now > 1200, 5);
    // etcd is back, and the election has not finished.
    Object.assign(server.facts, { outage: undefined, outageSenders: undefined });
    await server.until(() => server.now > 1300, 5);
    expect(titles).toEqual([]);
    first.link = "suspect";
    await server.until(() => titles.length === 1);
  });

  it("the servers send the same event, and another one the next time", async () => {
    const idsOf = async (other: string): Promise<readonly string[]> => {
      const server = new Server();
      const { url, ids } = await service();
      server.add("ops", url);
      server.facts.members.push({ id: other, role: "server", link: "alive" });
      for (const epoch of ["0.7", "0.8"]) {
        Object.assign(server.facts, { isLeader: false, leaderId: "c", epoch });
        server.messages.run();
        // Elections that fail.
        Object.assign(server.facts, { leaderId: null, epoch: `0.${server.now}` });
        const { length } = ids;
        await server.until(() => ids.length === length + 1);
        Object.assign(server.facts, { leaderId: "c", epoch });
        await server.until(() => ids.length === length + 2 && server.messages.rows()[0]?.waiting === 0);
      }
      return ids;
    };
    const ids = await idsOf("b");
    expect(await idsOf("0")).toEqual(ids);
    expect(new Set(ids)).toHaveLength(4);
  });

  it("the first server calls a heartbeat, and no other one does", async () => {
    const start = async (other: string): Promise<readonly [Server, Service]> => {
      const server = new Server();
      const target = await service();
      server.add("heartbeat", target.url, "heartbeat");
      server.facts.members.push({ id: other, role: "server", link: "alive" });
      Object.assign(server.facts, { isLeader: false, leaderId: null });
      return [server, target];
    };
    const [first, called] = await start("b");
    await first.until(() => called.titles.length === 2);
    const [second, left] = await start("0");
    const later = second.now + 300;
    await second.until(() => second.now > later);
    expect(left.titles).toEqual([]);
  });
});

it("resolves a leader outage whose file was unreadable at startup", () => {
  const file = { load: vi.fn(), save: vi.fn() };
  const server = new Server(file);
  const outage = notification();
  file.load.mock.lastCall?.[0]({ outage });
  expect(file.save).toHaveBeenLastCalledWith({ outage });
  server.messages.run();
  expect(file.save.mock.lastCall?.[0].outage?.isOver).not.toBe(false);
});
