import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type EndpointsApp, problem, routeAdder } from "@ringrift/endpoints";
import { answerJoin, type Credentials, type MeshStatus } from "@ringrift/mesh";
import { RingRiftError } from "@ringrift/protocol";
import type { Context } from "hono";
import { z } from "zod";

const short = z.string().max(200);
const base64url = (length: number): z.ZodString => z.string().regex(new RegExp(`^[\\w-]{${length}}$`));
const joinCall = z
  .object({
    nodeId: z.string().regex(/^[A-Za-z0-9][\w.-]{0,99}$/),
    publicKey: base64url(43).describe("X25519, for this call alone."),
    token: z.object({ ticket: base64url(27), proof: short }).optional(),
    key: z.object({ kid: short, proof: short }).optional(),
  })
  .meta({ id: "JoinCall" });
const sealedAnswer = z.object({ publicKey: z.string(), sealed: z.string() }).meta({ id: "SealedAnswer" });

const refusals = {
  JOIN_REFUSED: { status: 403, title: "Not of this cluster" },
  JOIN_TOKEN_ENDED: { status: 403, title: "Token has ended" },
  JOIN_NAME_TAKEN: { status: 409, title: "Name is taken" },
  JOIN_WITHOUT_KEYS: { status: 409, title: "No keys to give" },
} as const;

/** Each holds a file open and a buffer. */
const mostDownloads = 256;
const isDownload = /^(?:install\.sh|ringrift-[\w.+-]+\.tar\.gz)$/;

export interface JoinParts {
  readonly clusterId: string;
  /** The present list, as the setting `servers` has it. */
  servers(): readonly string[];
  /** `ringrift up` puts what the server hands out into `downloads` there. */
  readonly dataDir: string;
  credentials(): Credentials;
  links(): MeshStatus["links"];
  isRetired(nodeId: string): boolean;
  wallSeconds(): number;
}

/** Adds what `ringrift up` and `install.sh` of other hosts call. */
export function addJoinRoutes(app: EndpointsApp, parts: JoinParts): void {
  const { clusterId } = parts;
  const folder = join(parts.dataDir, "downloads");
  const addRoute = routeAdder(app, "cluster", refusals);
  addRoute("POST /v1/join", {
    does: "Gives a host that runs `ringrift up --join` a key of its own. The token is never sent.",
    body: joinCall,
    answers: {
      200: sealedAnswer,
      403: "The token is one of another cluster, or older than an hour.",
      409: "Another host has this name, or the cluster has certificates in place of keys.",
    },
    handle: async ({ body }) => {
      const { keyring, tls } = parts.credentials();
      if (keyring === null || tls !== null)
        throw new RingRiftError(
          `This server has ${tls === null ? "no key" : "mutual TLS"}, so no host joins with a token.`,
          {
            code: "JOIN_WITHOUT_KEYS",
            nextStep:
              tls === null
                ? "Set it up with `sudo ringrift up`."
                : "Give the host a certificate. See `ringrift manual mutual-tls`.",
          },
        );
      const installScript = await readFile(join(folder, "install.sh"), "utf8").catch(() => null);
      const isRetired = parts.isRetired(body.nodeId);
      const facts = { clusterId, servers: parts.servers(), installScript, isRetired };
      return answerJoin(body, { keyring, facts, links: parts.links }, parts.wallSeconds() * 1000);
    },
  });

  const downloads = { running: 0 };
  addRoute("GET /downloads/:file", {
    does: "Hands out `install.sh` and the archives with Node inside, for hosts without internet.",
    parameters: { file: "`install.sh`, or an archive that it names." },
    answers: {
      200: { meaning: "The file.", texts: ["application/octet-stream"] },
      404: "This server does not have it.",
      503: "Too many hosts fetch one now.",
    },
    handle: ({ file }, context) =>
      sendDownload(context, isDownload.test(file) ? join(folder, file) : null, downloads),
  });
}

async function sendDownload(
  context: Context,
  path: string | null,
  downloads: { running: number },
): Promise<Response> {
  if (downloads.running >= mostDownloads)
    return problem(context, {
      status: 503,
      title: "Too many downloads",
      code: "TOO_MANY_DOWNLOADS",
      detail: `${mostDownloads} hosts fetch a file now. Try again.`,
      retryAfterSeconds: 5,
    });
  const file = path === null ? null : await open(path).catch(() => null);
  if (file === null)
    return problem(context, {
      status: 404,
      title: "No such download",
      code: "NOT_FOUND",
      detail:
        "This server does not hand out this file. `sudo ringrift up` on its host says which ones it has.",
    });
  const headers = {
    "content-type": "application/octet-stream",
    "content-length": String((await file.stat()).size),
  };
  const stream = file.createReadStream();
  downloads.running += 1;
  stream.once("close", () => {
    downloads.running -= 1;
  });
  // Also where nobody reads the body, as after HEAD.
  context.env.outgoing.once("close", () => stream.destroy());
  return context.body(Readable.toWeb(stream) as ReadableStream, 200, headers);
}
