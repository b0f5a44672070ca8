import { type Shown, VirtualReceivers, VirtualServer, VirtualTime } from "../cluster/virtual-servers.ts";

/** What became of one fault whose leader was killed on the way. */
export interface KilledMessages {
  /** When the leader was killed, in seconds after the fault began. */
  readonly killedAt: number;
  /** A message was on its way at that moment. */
  readonly wasSending: boolean;
  /** Messages that came to a receiver that shows each of them: first the fault, then its end. */
  readonly chat: readonly Shown[];
  /** Incidents that a receiver with keys opened, and whether the last one was closed. */
  readonly incidents: number;
  readonly isClosed: boolean;
}

/** A critical fault is an alert after this time. */
const delaySeconds = 10;
const faultSeconds = 20;
/** People hear of the end two minutes after it. */
const endSeconds = faultSeconds + 120;
const watchedSeconds = 12;
/** People hear of the killed server as well. */
const faultyNode = "gpu-03";

/**
 * Three servers in virtual time, one fault, and a leader that is killed once: with every program's own rules and a network of the
 * test. `random` gives numbers from 0 to 1.
 */
export async function killDuringMessages(random: () => number): Promise<KilledMessages> {
  const time = new VirtualTime();
  const receivers = new VirtualReceivers(time, random, (node) => node === faultyNode);
  const servers = ["a", "b", "c"].map((id) => new VirtualServer(id, time, receivers, [faultyNode]));
  for (const server of servers) server.others = servers.filter((other) => other !== server);
  const [first] = servers;
  if (first === undefined) throw new Error("no server");
  for (const server of servers) server.follow("a");
  // Messages are sent at the beginning and at the end; the time between is the same all along.
  const killedAt = (random() < 0.5 ? endSeconds : delaySeconds) + random() * 3;
  time.at(killedAt, () => {
    first.isAlive = false;
  });
  const isSendingAt = { value: false };
  time.at(killedAt, () => {
    isSendingAt.value = receivers.underWay > 0;
  });
  time.at(killedAt + 0.5 + random() * 2, () => {
    for (const server of servers) server.follow("b");
  });
  for (let second = 0; second < endSeconds + watchedSeconds; second += 1) {
    const isQuietTime = second > faultSeconds + 3 && second < endSeconds - 3 && second % 10 !== 0;
    if (isQuietTime) continue;
    for (const [index, server] of servers.entries())
      time.at(second + 0.3 * index, () => server.hear(second < faultSeconds ? [faultyNode] : []));
  }
  await time.run();
  const { chat, incidents, isOpen } = receivers;
  return { killedAt, wasSending: isSendingAt.value, chat, incidents, isClosed: !isOpen };
}
