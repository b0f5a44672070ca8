import { signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { dataTime, isSilent, ownServer, readsFrom } from "./live.ts";
import { lacksRole, readSession, session, signIn } from "./sign-in.tsx";

/** What a server said instead of what was asked for. */
export class Refusal extends Error {
  readonly status: number;
  /** As the server names the reason for programs. */
  readonly code: string;
  /** The ID of the hold that prevents a repair. */
  readonly hold: string | undefined;

  constructor(status: number, text: string, code = "", hold?: string) {
    super(text);
    this.status = status;
    this.code = code;
    this.hold = hold;
  }
}

async function answerOf(response: Response): Promise<unknown> {
  const isJson = /json/.test(response.headers.get("content-type") ?? "");
  const body = isJson ? await response.json() : null;
  if (response.ok) return body;
  const text = body?.detail ?? `The server returned status ${response.status}.`;
  throw new Refusal(response.status, text, body?.code, body?.hold);
}

/** Reads from the server that the page follows now. */
async function get<T>(path: string, end: AbortSignal): Promise<T> {
  return (await answerOf(await fetch(readsFrom.value + path, { signal: end }))) as T;
}

/** Fetches an export, which can take longer than other requests. */
export async function getCsv(path: string): Promise<Blob> {
  const response = await fetch(readsFrom.value + path, { signal: AbortSignal.timeout(300_000) });
  if (response.ok && response.headers.get("content-type")?.startsWith("text/csv"))
    return await response.blob();
  await answerOf(response);
  throw new Refusal(response.status, "The response is not CSV. Reload the page to sign in again.");
}

/** Counts what this page has changed, so that it reads the outcome at once. */
const changes = signal(0);

/** Asks the page's own server to do something, and people for the API token where that is needed. */
export async function change<T>(method: "POST" | "DELETE", path: string, body: object = {}): Promise<T> {
  const answer = await asOperator<T>(() =>
    fetch(ownServer + path, {
      method,
      headers: { "content-type": "application/json" },
      ...(method === "POST" ? { body: JSON.stringify(body) } : {}),
    }),
  );
  changes.value += 1;
  return answer;
}

/** Reads what only operators may, such as the log of a daemon. */
export async function getAsOperator<T>(path: string): Promise<T> {
  return await asOperator(() => fetch(ownServer + path));
}

async function asOperator<T>(ask: () => Promise<Response>): Promise<T> {
  let response: Response;
  try {
    response = await ask();
  } catch {
    throw new Refusal(
      0,
      `${new URL(ownServer).host} is unreachable. Open another server's dashboard to make changes.`,
    );
  }
  if (response.status !== 401 && response.status !== 403) return (await answerOf(response)) as T;
  await readSession();
  // Behind a proxy that adds its own bearer token, a missing session is a 403.
  if (response.status === 403 && !(session.value?.hasToken && lacksRole("operator")))
    return (await answerOf(response)) as T;
  await signIn();
  return await asOperator(ask);
}

export interface Answer<T> {
  /** Null until there is one. */
  readonly value: T | null;
  /** Why there is none now; empty while all is well. */
  readonly problem: string;
  /** Whether the problem is HTTP 404. */
  readonly isNotFound?: boolean;
}

/** An answer that takes long is a lot of work for the server. */
const partOfTime = 0.05;

/** A server that stands still never ends its answer. */
const limitMs = 30_000;

/**
 * Reads a path, and again every so many seconds while the page is looked at.
 *
 * @param start Nothing is requested while it is empty.
 * @param pastSeconds With it, the path ends in the name of a parameter, which gets the time so long before each question.
 * @param news The path is read again when this changes.
 */
export function useAnswer<T>(
  start: string,
  everySeconds = 5,
  pastSeconds?: number,
  news?: string,
): Answer<T> {
  const path = start + (pastSeconds ?? "");
  const [found, setFound] = useState<Answer<T> & { path: string }>({ path, value: null, problem: "" });
  const server = readsFrom.value;
  const isAway = isSilent.value;
  useEffect(() => {
    if (start === "") return;
    const end = new AbortController();
    const look = async (): Promise<void> => {
      const one = new AbortController();
      const stop = (): void => one.abort();
      const limit = setTimeout(stop, limitMs);
      end.signal.addEventListener("abort", stop);
      try {
        const time = pastSeconds === undefined ? "" : dataTime.peek() - pastSeconds;
        setFound({ path, value: await get<T>(start + time, one.signal), problem: "" });
      } catch (error) {
        if (end.signal.aborted) return;
        const problem = error instanceof Refusal ? error.message : "The server is unreachable.";
        // A forgotten node must not keep its last state.
        const isGone = error instanceof Refusal && error.code === "NODE_UNKNOWN";
        const isNotFound = error instanceof Refusal && error.status === 404;
        setFound((last) => ({
          path,
          value: last.path === path && !isGone ? last.value : null,
          problem,
          isNotFound,
        }));
      } finally {
        clearTimeout(limit);
        end.signal.removeEventListener("abort", stop);
      }
    };
    let timer = 0;
    const goOn = async (): Promise<void> => {
      if (document.hidden) {
        document.addEventListener("visibilitychange", goOn, { once: true, signal: end.signal });
        return;
      }
      const start = performance.now();
      await look();
      const wait = Math.max(everySeconds * 1000, Math.min(limitMs, (performance.now() - start) / partOfTime));
      if (!end.signal.aborted) timer = setTimeout(goOn, wait);
    };
    void goOn();
    return () => {
      end.abort();
      clearTimeout(timer);
    };
  }, [path, everySeconds, server, isAway, changes.value, news]);
  if (found.path !== path) return { value: null, problem: "" };
  // The frame says once that no server answers.
  return isAway && found.value !== null ? { value: found.value, problem: "" } : found;
}
