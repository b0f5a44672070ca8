import { connectionFault, HttpClient, type HttpQuestion, readBody } from "@ringrift/http-client";

const client = new HttpClient();
const longestAnswer = 64 * 1024;
const longestShown = 200;

/** What came of one request. */
export type Outcome =
  | {
      readonly status: number;
      /** The beginning of the answer, in one line. */
      readonly text: string;
      readonly retryAfter: string | undefined;
      /** Names the proxy, if one was used. */
      readonly way?: string;
    }
  | {
      /** Why there is no answer. */
      readonly problem: string;
      readonly mayHaveArrived: boolean;
      readonly cause: unknown;
    };

export async function exchange(url: URL, question: HttpQuestion): Promise<Outcome> {
  try {
    const answer = await client.ask(url, question);
    // With a status, an answer that is cut off is one all the same.
    const body = await readBody(answer, longestAnswer).catch(() => "");
    // Proxies and web servers say it in a page.
    const [, said = body] = /<title>([^<]+)<\/title>/i.exec(body) ?? [];
    const text = said.replace(/\s+/g, " ").trim().slice(0, longestShown);
    return { status: answer.status, text, retryAfter: answer.headers["retry-after"] };
  } catch (cause) {
    const { fault, reason } = connectionFault(cause);
    return { problem: reason, mayHaveArrived: ["timeout", "hung_up", "other"].includes(fault), cause };
  }
}
