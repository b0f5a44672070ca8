import { setImmediate as settle } from "node:timers/promises";
import type { Notification } from "@ringrift/protocol";
import type { Delivery, OwnerEvent, OwnerState } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { AlertMessages } from "./alert-messages.ts";
import type { Message } from "./message.ts";
import { notification } from "./notification.test.kit.ts";
import { NotifyError } from "./notify-error.ts";
import { stepOwners } from "./owners/step-owners.ts";
import { receiverTypes } from "./receivers/index.ts";
import { completeReceiver } from "./settings.ts";

const hang: OwnerEvent = {
  type: "hang",
  job: "5",
  name: "",
  at: 0,
  summary: "job 5 is stuck",
  cause: "",
  details: [],
  advice: [],
};
const facts = {
  problems: [{ user: "alice", subject: "job:slurm:5", event: hang }],
  failures: [],
  resolutionOf: () => null,
};

/** What the servers replicate, and what the receiver has got. */
class Cluster {
  notifications: readonly Notification[] = [];
  owners: OwnerState | undefined;
  readonly received: Message[] = [];
  respond: () => Promise<string> = async () => "OK";
  now = 20;
  readonly type: string;

  /** One message is due. */
  constructor(type: string) {
    this.type = type;
    if (type === "webhook") this.notifications = [notification()];
    else this.owners = stepOwners(stepOwners(undefined, facts, 0), facts, this.now);
  }

  get repeats(): boolean[] {
    return this.received.map(({ lines }) => lines.some((line) => line.includes("duplicate")));
  }

  failWith(code: NotifyError["code"]): void {
    this.respond = () => Promise.reject(new NotifyError("It failed.", { code }));
  }

  /** @param wait The time in which the other servers learn of a message. */
  addLeader(wait: () => Promise<void> = async () => undefined) {
    const members = ["a", "b"].map((id) => ({ id, role: "server", link: "alive" }));
    const status = { isLeader: true, isWaking: false, leaderId: "a", epoch: "0.7", members };
    const receivers = [completeReceiver({ type: this.type, target: "http://receiver.invalid/" })];
    const tell = (message: Message): Promise<string> => {
      this.received.push(message);
      return this.respond();
    };
    const messages = new AlertMessages({
      cluster: "test",
      nodeId: "a",
      servers: () => status,
      alerts: () => ({
        notifications: () => this.notifications,
        changeNotification: (id, next) => {
          this.notifications = this.notifications.map((item) => (item.id === id ? next(item) : item));
        },
        isHandled: () => false,
        adviseOn: () => ({ effects: [], command: null }),
        notifiedAlerts: () => [],
        leaderView: () => null,
      }),
      owners: {
        state: () => this.owners,
        setState: (owners) => Object.assign(this, { owners }),
        warn: () => undefined,
      },
      receivers: () => receivers,
      typeOf: (name) => {
        const type = receiverTypes.find((each) => each.type === name);
        return type && { ...type, open: () => ({ tell }) };
      },
      pageUrl: null,
      nowSeconds: () => this.now,
      wallSeconds: () => this.now,
      file: { load: () => null, save: () => undefined },
      wait,
    });
    const run = async (attempts = 1, seconds = 100): Promise<void> => {
      for (let attempt = 0; attempt < attempts; attempt += 1) {
        this.now += seconds;
        messages.run();
        await settle();
      }
    };
    return { status, run };
  }
}

describe.each(["webhook", "owner-webhook"])("a message to a %s", (type) => {
  it.each([
    [{}, 1],
    [{ isLeader: false }, 0],
    [{ isWaking: true }, 0],
  ])("after %j during its replication is sent %i times", async (change, count) => {
    const cluster = new Cluster(type);
    const leader = cluster.addLeader(async () => void Object.assign(leader.status, change));
    await leader.run(3);
    expect(cluster.received).toHaveLength(count);
  });

  it("is not touched by a follower", async () => {
    const cluster = new Cluster(type);
    const [notifications, owners] = [cluster.notifications, cluster.owners];
    const follower = cluster.addLeader();
    follower.status.isLeader = false;
    await follower.run(3);
    expect([cluster.notifications, cluster.owners, cluster.received]).toEqual([notifications, owners, []]);
  });

  it("is marked as a repeat by the leader that follows a crash", async () => {
    const cluster = new Cluster(type);
    cluster.respond = () => new Promise(() => undefined);
    await cluster.addLeader().run();
    cluster.respond = async () => "OK";
    await cluster.addLeader().run(3);
    expect(cluster.repeats).toEqual([false, true]);
  });

  it("is sent exactly twice to a receiver that takes it without responding", async () => {
    const cluster = new Cluster(type);
    cluster.failWith("UNANSWERED");
    await cluster.addLeader().run(5);
    expect(cluster.repeats).toEqual([false, true]);
  });

  it.each(["NOT_REACHED", "UNCERTAIN", "REFUSED"] as const)("outlasts 3 hours of %s", async (code) => {
    const cluster = new Cluster(type);
    const leader = cluster.addLeader();
    cluster.failWith(code);
    await leader.run(3, 3600);
    cluster.respond = async () => "OK";
    await leader.run(5);
    expect(cluster.received).toHaveLength(4);
  });
});

it("a leader that returns marks its retry, because the one between may have delivered it", async () => {
  const cluster = new Cluster("webhook");
  const leader = cluster.addLeader();
  cluster.failWith("NOT_REACHED");
  await leader.run();
  leader.status.isLeader = false;
  await leader.run();
  leader.status.isLeader = true;
  await leader.run();
  expect(cluster.repeats).toEqual([false, true]);
});

it("a late response does not overwrite what the next leader has delivered", async () => {
  const cluster = new Cluster("webhook");
  const deliveries: Delivery[] = [
    { receiver: "webhook", state: "ended", nodes: 1, severity: "critical", at: 500 },
  ];
  cluster.respond = async () => {
    cluster.notifications = [notification({ isOver: true, deliveries })];
    return "OK";
  };
  await cluster.addLeader().run();
  expect(cluster.notifications[0]?.deliveries).toEqual(deliveries);
});

it("a late response does not discard the owner's next notification", async () => {
  const cluster = new Cluster("owner-webhook");
  const next = stepOwners(stepOwners(undefined, facts, 30), facts, 50);
  cluster.respond = async () => {
    cluster.owners = next;
    return "OK";
  };
  await cluster.addLeader().run();
  expect(cluster.owners?.queues).toEqual(next.queues);
});

it("an owner's further events do not replace a notification that is being retried", () => {
  const { owners } = new Cluster("owner-webhook");
  const more = {
    ...facts,
    problems: [...facts.problems, { user: "alice", subject: "job:slurm:6", event: hang }],
  };
  const [queue] = stepOwners(stepOwners(owners, more, 30), more, 5000).queues;
  expect(queue).toMatchObject({ outgoing: owners?.queues[0]?.outgoing, pending: [{ count: 1 }] });
});
