import type { RequestListener, ServerResponse } from "node:http";
import { HttpClient } from "@ringrift/http-client";
import { afterEach, expect, it } from "vitest";
import { SmallServer } from "../cli.test.kit.ts";
import type { ClientOptions } from "./client.ts";
import { followStream } from "./stream-follow.ts";

const http = new HttpClient();
const servers: SmallServer[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.kill();
});

async function startServer(listener: RequestListener): Promise<ClientOptions> {
  const server = new SmallServer(listener);
  servers.push(server);
  return { server: await server.start(), timeoutMs: 5000, http };
}

function openStreamOn(response: ServerResponse): void {
  response.writeHead(200, { "content-type": "text/event-stream" }).flushHeaders();
}

function refuse(response: ServerResponse, status: number): void {
  response.writeHead(status).end(JSON.stringify({ detail: "Too many streams.", code: "TOO_MANY" }));
}

/** Follows until the first message, and gives it. */
async function firstMessage(asked: readonly ClientOptions[], notices: string[] = []): Promise<string> {
  const end = new AbortController();
  let first = "";
  const stream = {
    path: () => "/",
    onMessage: ({ data }: { readonly data: string }) => {
      first = data;
      end.abort();
    },
    onNotice: (text: string) => notices.push(text),
    longestQuietMs: 200,
  };
  await followStream(asked, stream, end.signal);
  return first;
}

it("leaves a server that says nothing more, not even that it is over", async () => {
  const silent = await startServer((_request, response) => openStreamOn(response));
  const lively = await startServer((_request, response) => {
    openStreamOn(response);
    response.write("data: here\n\n");
  });
  const notices: string[] = [];
  expect(await firstMessage([silent, lively], notices)).toBe("here");
  expect(notices[0]).toBe(`Lost connection to ${silent.server}; trying ${lively.server}.`);
});

it("asks the next server when one refuses, and gives up when all do", async () => {
  const full = await startServer((_request, response) => refuse(response, 503));
  const old = await startServer((_request, response) => refuse(response, 404));
  const free = await startServer((_request, response) => {
    openStreamOn(response);
    response.write("data: here\n\n");
  });
  expect(await firstMessage([full, old, free])).toBe("here");
  await expect(firstMessage([old, full])).rejects.toThrow("Too many streams.");
});

it("says once that no server answers, and when one does again", async () => {
  let calls = 0;
  const server = await startServer((_request, response) => {
    calls += 1;
    if (calls > 1 && calls < 4) response.destroy();
    else {
      openStreamOn(response);
      if (calls === 1) response.end();
      else response.write("data: here\n\n");
    }
  });
  const notices: string[] = [];
  expect(await firstMessage([server], notices)).toBe("here");
  expect(notices).toEqual([
    `Lost connection to ${server.server}; retrying.`,
    `Reconnected to ${server.server}.`,
  ]);
});

it("does not wait for servers of which none has ever answered", async () => {
  const gone = await startServer(() => undefined);
  servers[0]?.kill();
  await expect(firstMessage([gone, gone])).rejects.toMatchObject({ code: "SERVER_UNREACHABLE" });
});
