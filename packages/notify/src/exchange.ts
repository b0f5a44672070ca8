import {
  connectionFault,
  type HttpAnswer,
  HttpClient,
  type HttpQuestion,
  readBody,
} from "@ringrift/http-client";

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
      /** How it was asked, where that was not directly. */
      readonly way?: string;
    }
  | {
      /** Why there is no answer. */
      readonly problem: string;
      readonly mayHaveArrived: boolean;
      /** The time ran out. */
      readonly isSilent: boolean;
      readonly cause: unknown;
    };

export function askDirectly(url: URL, question: HttpQuestion): Promise<Outcome> {
  return outcomeOf(client.ask(url, question));
}

export async function outcomeOf(asked: Promise<HttpAnswer>): Promise<Outcome> {
  try {
    const answer = await asked;
    // With a status, an answer that is cut off is one all the same.
    const body = await readBody(answer, longestAnswer).catch(() => "");
    // Proxies and web servers say it in a page.
    const [, said = body] = /<title>([^<]+)<\/title>/i.exec(body) ?? [];
    const text = said.replace(/\s+/g, " ").trim().slice(0, longestShown);
    return { status: answer.status, text, retryAfter: answer.headers["retry-after"] };
  } catch (cause) {
    const { fault, reason } = connectionFault(cause);
    const isSilent = fault === "timeout";
    return {
      problem: reason,
      mayHaveArrived: isSilent || fault === "hung_up" || fault === "other",
      isSilent,
      cause,
    };
  }
}
