// core: pure

import { type Judgement, type Measure, noResult, withEvidence } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, shellWord } from "@ringrift/protocol/internal";
import { inodeFaults, shortPath, spaceFaults } from "../host/disk-space.ts";
import { isTenants } from "../host/mounts.ts";
import type { NetworkAnswer } from "./mount-answer.ts";
import type { NetworkMount } from "./network-file-systems.ts";

export interface AskedNetworkMount {
  readonly mount: NetworkMount;
  readonly answer: NetworkAnswer;
}

export interface LastAnswer {
  readonly answer: NetworkAnswer;
  readonly at: number;
}

/** Of a server that answers, one file system is asked in each run, by turns, and each at least so often. */
const askEverySeconds = 300;
/** So many of a server are asked in one run. */
const mostAsked = 16;

/** Those of one server that are to be asked now. While some are in trouble it is all of them, and first those that hang. */
export function dueMounts(
  mounts: readonly NetworkMount[],
  answers: ReadonlyMap<string, LastAnswer>,
  now: number,
): readonly NetworkMount[] {
  const kindOf = ({ path }: NetworkMount): string => answers.get(path)?.answer.kind ?? "";
  const askedAt = ({ path }: NetworkMount): number => answers.get(path)?.at ?? Number.NEGATIVE_INFINITY;
  if (mounts.some((mount) => ["hung", "fails", "notAsked"].includes(kindOf(mount))))
    return mounts.toSorted((a, b) => Number(kindOf(b) === "hung") - Number(kindOf(a) === "hung"));
  return mounts
    .toSorted((a, b) => askedAt(a) - askedAt(b) || 0)
    .filter((mount, index) => index === 0 || Math.abs(now - askedAt(mount)) >= askEverySeconds)
    .slice(0, mostAsked);
}

/** @param unseen How many are mounted on the host, but not in the container of this process. */
export function judgeNetworkMounts(all: readonly AskedNetworkMount[], unseen = 0): Judgement {
  const asked = all.filter(({ answer }) => answer.kind !== "hidden");
  if (asked.length + unseen === 0)
    return {
      faults: [],
      absence: "not_applicable",
      reason: "no network file systems are mounted (expiring autofs mounts are not checked)",
    };
  const servers = Map.groupBy(asked, ({ mount }) => mount.server);
  const answering =
    asked.length === 1
      ? "1 network file system responding"
      : `${asked.length} network file systems responding`;
  return {
    faults: [...[...servers.values()].flatMap(faultsOfServer), ...unseenFaults(unseen)],
    reason: answering,
    details: {
      mounts: asked.map(({ mount: { path, type, source }, answer }) => ({
        path,
        type,
        source,
        answer: answer.kind,
      })),
    },
    measures: asked.flatMap(measuresOf),
  };
}

/** A file server that moves to another machine is away for up to half a minute. */
export const silentSeconds = 45;

/** What is wrong with the file systems of one server. Those that do not answer have one fault. */
function faultsOfServer(asked: readonly AskedNetworkMount[]): Fault[] {
  const silent = asked.filter(({ answer }) => answer.kind === "hung" || answer.kind === "fails").sort(byTime);
  const down = silent.find(({ answer }) => hasLasted(answer));
  const [first] = down === undefined ? silent : [down];
  const all = [...silent, ...asked.filter(({ answer }) => answer.kind === "notAsked")];
  return [
    ...(first === undefined ? [] : [silentFault(first, all, down !== undefined)]),
    ...asked.flatMap(unreadFaults),
    ...fullFaults(asked),
  ];
}

function silentFault(
  { mount, answer }: AskedNetworkMount,
  all: readonly AskedNetworkMount[],
  isDown: boolean,
): Fault {
  const { server, path } = mount;
  const isOne = all.length === 1;
  const name = isOne ? `${shortPath(path)} on ${server}` : `${all.length} file systems on ${server}`;
  const trouble =
    answer.kind === "fails"
      ? `${isOne ? "is inaccessible" : "are inaccessible"}: ${answer.reason}`
      : `${isOne ? "has" : "have"} not responded for ${answer.kind === "hung" ? answer.seconds : 0} s`;
  const subject = `mount:${path}`;
  const where = shellWord(path);
  if (!isDown) {
    const remedy = [
      advise.task(
        `Run: timeout -s KILL ${silentSeconds} stat -f ${where}. A server that is only busy responds within this timeout.`,
      ),
    ];
    return { ...noResult(subject, `${name} ${trouble} and may be busy`, remedy), severity: "info" };
  }
  const more =
    answer.kind === "fails"
      ? {
          remedy: [
            advise.service(`Remount the file system: umount -l ${where}; mount ${where}.`),
            advise.note("If that fails or other nodes have the same fault, check the file server."),
          ],
        }
      : {};
  const fault = createFault("network_mount_down", `server:${server}`, `${name} ${trouble}`, more);
  return isOne ? fault : withEvidence(fault, all.map((one) => one.mount.path).join(", "));
}

/** After one look the agent itself may have been late, or the server been busy. */
function hasLasted(answer: NetworkAnswer): boolean {
  if (answer.kind === "fails") return true;
  return answer.kind === "hung" && answer.looks > 1 && answer.seconds >= silentSeconds;
}

/** The first that hung keeps its place, and with it the fault its subject. */
function byTime(a: AskedNetworkMount, b: AskedNetworkMount): number {
  return secondsOf(b.answer) - secondsOf(a.answer);
}

function secondsOf(answer: NetworkAnswer): number {
  return answer.kind === "hung" ? answer.seconds : 0;
}

function unreadFaults({ mount: { path }, answer }: AskedNetworkMount): Fault[] {
  if (answer.kind !== "unread") return [];
  const summary = `Failed to read free space on ${shortPath(path)}: ${answer.reason}`;
  const remedy = [advise.task(`Run as the agent's user: stat -f ${shellWord(path)}`)];
  return [{ ...noResult(`mount:${path}`, summary, remedy), severity: "info" }];
}

/**
 * Those that are almost full, one for all that show the same space. Never critical: every node that mounts it sees this, and none of them
 * would be better without work. The volume of a pod is its owner's matter.
 */
function fullFaults(asked: readonly AskedNetworkMount[]): Fault[] {
  const spaces = new Set<string>();
  return asked.flatMap(({ mount: { path, readOnly }, answer }) => {
    if (answer.kind !== "space" || readOnly || answer.space.totalBytes === 0) return [];
    const { space } = answer;
    const [subject, name] = [`mount:${path}`, shortPath(path)];
    const [fault] = [...spaceFaults(space, subject, name), ...inodeFaults(space, subject, name)];
    const same = `${space.totalBytes} ${Math.round(space.availableBytes / 2 ** 30)}`;
    if (fault === undefined || spaces.has(same)) return [];
    spaces.add(same);
    return [{ ...fault, severity: isTenants(path) ? "info" : "warning" }];
  });
}

function unseenFaults(count: number): Fault[] {
  if (count === 0) return [];
  const what = count === 1 ? "1 network file system is" : `${count} network file systems are`;
  const remedy = [
    advise.task(
      "Mount the host's / with rslave into the container (in Kubernetes: mountPropagation: HostToContainer).",
    ),
  ];
  return [{ ...noResult("node", `${what} not visible in the agent's container`, remedy), severity: "info" }];
}

/** Whether several looks have found it so, and not only this one. */
export function isProven({ kind, subject }: Fault, asked: readonly AskedNetworkMount[]): boolean {
  return (
    kind === "network_mount_down" &&
    asked.some(
      ({ mount, answer }) =>
        subject === `server:${mount.server}` && answer.kind === "hung" && hasLasted(answer),
    )
  );
}

function measuresOf({ mount: { path, source, readOnly }, answer }: AskedNetworkMount): Measure[] {
  const labels = { mount: path, device: source };
  const space = answer.kind === "space" ? answer.space : null;
  const down = { name: "filesystem_error", labels, value: hasLasted(answer) ? 1 : space === null ? null : 0 };
  // Data sets that this host only reads may fill their file system.
  if (readOnly) return [down];
  return [
    down,
    { name: "filesystem_size_bytes", labels, value: space?.totalBytes ?? null },
    { name: "filesystem_available_bytes", labels, value: space?.availableBytes ?? null },
  ];
}
