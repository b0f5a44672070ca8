import { type AdviceStep, type FaultKind, faultCatalog } from "@ringrift/protocol";
import { type Remedy, remedyText } from "@ringrift/protocol/internal";
import { expect, test } from "vitest";
import { AdviceScenario, type Interfaces, type NodeState, nodeStates } from "./advice-scenario.ts";

const kinds = Object.keys(faultCatalog) as FaultKind[];
const states = Object.keys(nodeStates) as NodeState[];
const cases = states.flatMap((state) => kinds.map((kind) => [kind, state] as const));

interface Outcome extends Interfaces {
  /** What the leader did and how it grouped the alerts. */
  readonly decisions: unknown;
}

async function run(kind: FaultKind, state: NodeState): Promise<Outcome> {
  const scenario = new AdviceScenario(kind);
  try {
    await scenario.begin();
    await nodeStates[state](scenario);
    await scenario.tick(6, 30);
    const { overview, slurm, nodes } = scenario;
    const decisions = {
      scheduler: slurm.calls.filter(({ act }) => act.endsWith("drain")).map(({ act, node }) => [act, node]),
      orders: nodes.map(({ orders }) => orders.map(({ type }) => type)),
      repairable: overview.recovery().remedies,
      alerts: overview
        .alerts()
        ?.map((alert) => [alert.node, alert.kind, alert.state, alert.explainedBy !== null]),
      notifications: overview.notifications().map(({ members }) => members?.map(({ node }) => node)),
      cards: overview.live(null).needs.map((need) => need.nodes ?? need.node),
    };
    return { ...(await scenario.interfaces()), decisions };
  } finally {
    await scenario.stop();
  }
}

const nextOf = (steps: readonly AdviceStep[] = []): AdviceStep | undefined =>
  steps.find(({ isNext }) => isNext);
const flat = (text: string): string => text.replace(/\s+/g, " ");
/** A group's step has a plural, and its last sentence can be joined with the following one. */
const openingOf = ({ text }: AdviceStep): string => text.split(/ the node|[.:]( |$)/)[0] ?? "";

function expectAgreement(shown: Interfaces, state: NodeState): void {
  const next = nextOf(shown.api);
  expect(nextOf(shown.nodePage?.steps)).toEqual(next);
  if (next === undefined || shown.alertsPage === undefined) return;
  // Interfaces that show the whole group name all its nodes.
  const ofCause = nextOf(shown.alertsPage.steps);
  expect(nextOf(shown.home?.steps)).toEqual(ofCause);
  expect(state === "one of several" ? ofCause?.type : ofCause).toEqual(
    state === "one of several" ? next.type : next,
  );
  expect(shown.notifications.map(({ command }) => command)).toContain(ofCause?.command);
  const { status, node, check, checkNode, alertmanager, notifications } = shown;
  for (const text of [
    status,
    node,
    check,
    checkNode,
    alertmanager,
    notifications.map(({ action }) => action).join(" "),
  ])
    expect(flat(text)).toContain(openingOf(next));
  for (const [screen, step] of [
    [status, ofCause],
    [node, next],
  ] as const)
    if (step?.command) expect(screen.split("\n").map((line) => line.trim())).toContain(step.command);
}

function expectHarmless(shown: Interfaces, kind: FaultKind, state: NodeState): void {
  const next = nextOf(shown.api);
  const commands = [next?.command, shown.home?.command, ...shown.notifications.map(({ command }) => command)];
  expect(commands.join("\n")).not.toMatch(
    /undrain|reboot|reset|accept|forget|retire|requeue|\b(NODE|ID|BUS_ID)\b/,
  );
  // The released `fault.action` does not depend on the state, and the dashboard does not show it.
  const everything = JSON.stringify(shown, (key, value: unknown) => (key === "fault" ? undefined : value));
  const { drainAdvice, rebootMayFix, shared, needsInspection } = faultCatalog[kind];
  if (state === "schedulable" || state === "one of several") {
    if (drainAdvice === "drain" || (shared && state === "one of several")) expect(next?.type).toBe("drain");
    if (shared && state === "one of several")
      expect(everything).not.toMatch(/reboot|reset the|ringrift repair/i);
    return;
  }
  expect(everything).not.toMatch(/Drain the node|ringrift drain /);
  if (state === "drained" && rebootMayFix) expect(everything).toContain("ringrift repair gpu-1");
  if (state === "being repaired" && drainAdvice === "drain") {
    expect(next?.type).toBe(needsInspection ? "service" : "wait");
    expect(everything).not.toMatch(/Reboot the node|Reset (the|all)|ringrift (repair|bundle -o)/);
  }
  if (state === "held" && drainAdvice === "drain") {
    expect(everything).toContain("inspection required");
    expect(everything).not.toMatch(/Reboot the node|Reset (the|all)|ringrift (repair|bundle)/);
  }
}

/** Runs with every text of the catalog replaced by a word without meaning. */
async function withPlaceholders<Result>(action: () => Promise<Result>): Promise<Result> {
  const originals = structuredClone(faultCatalog);
  let count = 0;
  const word = (): string => `text${count++}.`;
  const replaced = (remedy: Remedy): Remedy => remedy.map((step) => ({ ...step, text: word() }));
  for (const entry of Object.values(faultCatalog)) {
    const remedy = replaced(entry.remedy);
    Object.assign(entry, {
      ...{ title: word(), meaning: word(), howToTell: word(), remedy, action: remedyText(remedy) },
      ...(entry.plural && { plural: word() }),
      ...(entry.shared && { shared: { symptom: word(), remedy: replaced(entry.shared.remedy) } }),
    });
  }
  try {
    return await action();
  } finally {
    for (const kind of kinds) Object.assign(faultCatalog[kind], originals[kind]);
  }
}

function withoutText({ api, home, alertsPage, nodePage, notifications, decisions }: Outcome): unknown {
  // A drain's reason quotes the summary.
  const bare = (command: string | null): string | undefined => command?.replace(/ --reason .*/, "");
  const plans = [api, home?.steps, alertsPage?.steps, nodePage?.steps].map((steps) =>
    steps?.map(({ type, command, isNext, nodes }) => [type, bare(command), isNext, nodes]),
  );
  return { plans, commands: notifications.map(({ command }) => bare(command)), decisions };
}

test.each(cases)(
  "%s on a node that is %s: all interfaces offer the same harmless next step",
  async (kind, state) => {
    const shown = await run(kind, state);
    expectAgreement(shown, state);
    expectHarmless(shown, kind, state);
    // Each kind runs again with placeholders, in one of the states.
    if (states[kinds.indexOf(kind) % states.length] === state || process.env.SYSTEM_TEST_LONG)
      expect(withoutText(await withPlaceholders(() => run(kind, state)))).toEqual(withoutText(shown));
  },
);
