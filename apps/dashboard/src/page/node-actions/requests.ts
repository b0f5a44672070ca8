import { signal } from "@preact/signals";
import { drainResponseText, startFabricRun } from "@ringrift/presentation/internal";
import type { Drain } from "@ringrift/protocol";
import { type DrainResponse, isManagedDrain, type SilenceList } from "@ringrift/protocol/internal";
import { change, Refusal } from "../ask.ts";
import { counted, timeText } from "../words.ts";

export const actionVerbs = {
  drain: "Drain",
  undrain: "Undrain",
  silence: "Silence",
  repair: "Repair",
  fabric: "Test fabric",
} as const;
export type NodeAction = keyof typeof actionVerbs;
type SingleAction = Exclude<NodeAction, "silence" | "fabric">;

export interface NodeRequest {
  readonly action: NodeAction;
  readonly nodes: readonly string[];
  readonly by: string;
  readonly reason: string;
  /** 0 for no silence. */
  readonly silenceSeconds: number;
  readonly confirmed: boolean;
}

export interface Results {
  readonly done: readonly string[];
  readonly problems: readonly string[];
  /** Why the server requires confirmation; empty if it does not. */
  readonly question: string;
  /** The node whose page shows the progress; empty if there is none. */
  readonly progressNode: string;
}

export const noResults: Results = { done: [], problems: [], question: "", progressNode: "" };

/** The results of this page's requests, until the leader reports the same. */
const recentDrains = signal(new Map<string, Drain | null>());

/** The drained ones of these nodes. */
export function drainedOf(nodes: readonly string[], reported: readonly Drain[]): readonly Drain[] {
  const own = recentDrains.value;
  return nodes.flatMap((node) => {
    const drain = reported.find((each) => each.node === node) ?? null;
    const mine = own.get(node);
    if (mine === undefined) return drain ?? [];
    // From now on others may have changed it.
    if ((mine && isManagedDrain(mine)) === (drain && isManagedDrain(drain))) own.delete(node);
    return mine ?? [];
  });
}

const recentMs = 60_000;
const transientCodes = ["PROPOSALS_FULL", "AGREED_MOVED"];
const retryMs = 1000;
const maxRetries = 5;

/** Applies an action, and yields each addition to the results. */
export async function* runAction(request: NodeRequest): AsyncGenerator<Partial<Results>> {
  if (request.action === "silence") yield await silence(request, []);
  else if (request.action === "fabric") yield await testFabric(request);
  else yield* runOnEachNode(request.action, request);
}

async function* runOnEachNode(action: SingleAction, request: NodeRequest): AsyncGenerator<Partial<Results>> {
  const { nodes } = request;
  const drained: Drain[] = [];
  for (const [index, node] of nodes.entries()) {
    const name = nodes.length === 1 ? "" : `${node}: `;
    const others = nodes.slice(index + 1);
    try {
      const answer = await postAction(request, node, others);
      if (answer.drain !== null) drained.push(answer.drain);
      yield resultOf(action, answer, name);
    } catch (error) {
      const { status = 0, code = "" } = error instanceof Refusal ? error : {};
      if (code === "MANY_DRAINED") return yield { question: messageOf(error) };
      yield { problems: [name + messageOf(error)] };
      if ([404, 409].includes(status) || others.length === 0) continue;
      yield { problems: [`Not attempted: ${others.join(", ")}.`] };
      break;
    }
  }
  if (request.silenceSeconds > 0 && drained.length > 0)
    yield await silence({ ...request, nodes: drained.map(({ node }) => node) }, drained);
}

async function postAction(
  { action, by, reason, confirmed }: NodeRequest,
  node: string,
  others: readonly string[],
): Promise<DrainResponse> {
  const body = action === "undrain" ? {} : { by, reason, confirmed, others };
  const answer = await post<DrainResponse>(`v1/nodes/${encodeURIComponent(node)}/${action}`, body);
  recentDrains.value = new Map(recentDrains.value).set(node, answer.drain);
  // Later changes by others must not stay hidden.
  setTimeout(
    () => recentDrains.value.get(node) === answer.drain && recentDrains.value.delete(node),
    recentMs,
  );
  return answer;
}

function resultOf(action: SingleAction, answer: DrainResponse, name: string): Partial<Results> {
  if (action === "repair")
    return { done: [name + (answer.changed ? "Repair started." : "A repair is already in progress.")] };
  const texts = [name + drainResponseText(answer, action, timeText)];
  const isDone =
    action === "undrain" ? answer.drain === null : answer.drain !== null && !isManagedDrain(answer.drain);
  return isDone ? { done: texts } : { problems: texts };
}

async function silence(request: NodeRequest, drains: readonly Drain[]): Promise<Partial<Results>> {
  const { nodes, by, reason, silenceSeconds: durationSeconds } = request;
  const endsWithDrain = drains.length > 0;
  try {
    const body = { node: nodes.join(","), by, reason, durationSeconds, endsWithDrain };
    const { timestamp, warnings = [] } = await post<SilenceList>("v1/silences", body);
    const end = `${timeText(timestamp + durationSeconds)}${endsWithDrain ? ", or until undrained" : ""}`;
    return { done: [`Silenced ${counted(nodes.length, "node")} until ${end}.`], problems: warnings };
  } catch (error) {
    return { problems: [`Failed to create the silence: ${messageOf(error)}`] };
  }
}

async function testFabric({ nodes, by }: NodeRequest): Promise<Partial<Results>> {
  try {
    const members = await startFabricRun(nodes, {
      post: (node, action, body) =>
        change("POST", `v1/nodes/${encodeURIComponent(node)}/${action}`, { by, ...body }),
      explain: (error) => ({ code: error instanceof Refusal ? error.code : "", text: messageOf(error) }),
    });
    const started = members.filter(({ error }) => error === null);
    return {
      done: started.length > 0 ? [`The fabric test is running on ${counted(started.length, "node")}.`] : [],
      problems: members.flatMap(({ node, error }) => (error === null ? [] : `${node}: ${error}`)),
      progressNode: started[0]?.node ?? "",
    };
  } catch (error) {
    return { problems: [messageOf(error)] };
  }
}

/** A large batch exceeds the server's rate limit. */
async function post<T>(path: string, body: object, retries: number = maxRetries): Promise<T> {
  try {
    return await change<T>("POST", path, body);
  } catch (error) {
    if (!(error instanceof Refusal) || !transientCodes.includes(error.code) || retries === 0) throw error;
    await new Promise((resolve) => setTimeout(resolve, retryMs));
    return await post(path, body, retries - 1);
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
