import { HttpClient, readBody } from "@ringrift/http-client";

const defaultClient = new HttpClient();
const longestAnswer = 16 * 1024 * 1024;

/** Asks one of our own programs: with a body by POST. Not by `fetch`, which may send it to a proxy. */
export async function askOwn(
  url: string,
  limitMs: number,
  body?: object,
  ca: string | null = null,
): Promise<{ readonly ok: boolean; readonly text: string }> {
  const client = ca === null ? defaultClient : new HttpClient({ ca, own: null });
  const signal = AbortSignal.timeout(limitMs);
  const answer = await client.ask(
    new URL(url),
    body === undefined ? { method: "GET", signal } : { method: "POST", body: JSON.stringify(body), signal },
  );
  return { ok: answer.status < 300, text: await readBody(answer, longestAnswer) };
}
