import { HttpClient, readBody } from "@ringrift/http-client";

const defaultClient = new HttpClient();
const maxResponseBytes = 16 * 1024 * 1024;

/** Sends a GET to a server or agent, or a POST if there is a body. It avoids `fetch`, which may use a proxy. */
export async function requestService(
  url: string,
  timeoutMs: number,
  body?: object,
  ca: string | null = null,
): Promise<{ readonly ok: boolean; readonly text: string }> {
  const client = ca === null ? defaultClient : new HttpClient({ ca, own: null });
  const signal = AbortSignal.timeout(timeoutMs);
  const response = await client.ask(
    new URL(url),
    body === undefined ? { method: "GET", signal } : { method: "POST", body: JSON.stringify(body), signal },
  );
  return { ok: response.status < 300, text: await readBody(response, maxResponseBytes) };
}
