import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { Credentials, MeshStatus } from "@ringrift/mesh";
import { answerJoin } from "@ringrift/mesh/internal";
import { RingRiftError } from "@ringrift/protocol";
import type { Context } from "hono";
import { z } from "zod";
import { undecided } from "../decisions/proposals.ts";
import type { NodeRevocations } from "../revocation/node-revocations.ts";
import { revocationRefusals } from "../revocation/revocation-routes.ts";

const short = z.string().max(200);
const base64url = (length: number): z.ZodString => z.string().regex(new RegExp(`^[\\w-]{${length}}$`));
const joinRequest = z
  .object({
    nodeId: z.string().regex(/^[A-Za-z0-9][\w.-]{0,99}$/),
    publicKey: base64url(43).describe("Ephemeral X25519 public key."),
    token: z.object({ ticket: base64url(27), proof: short }).optional(),
    key: z.object({ kid: short, proof: short }).optional(),
  })
  .meta({ id: "JoinCall" });
const sealedResponse = z.object({ publicKey: z.string(), sealed: z.string() }).meta({ id: "SealedAnswer" });

const refusals = {
  ...revocationRefusals,
  JOIN_REFUSED: { status: 403, title: "Wrong cluster" },
  JOIN_TOKEN_ENDED: { status: 403, title: "Token expired" },
  JOIN_NAME_TAKEN: { status: 409, title: "Node name in use" },
  JOIN_WITHOUT_KEYS: { status: 409, title: "Token join unavailable" },
  TOO_MANY_DOWNLOADS: { status: 503, title: "Too many downloads", retryAfterSeconds: 5 },
  NOT_FOUND: { status: 404, title: "Download not found" },
} as const;

/** Each download holds a file descriptor and a buffer. */
const maxDownloads = 256;
const isDownload = /^(?:install\.sh|ca\.pem|ringrift-[\w.+-]+\.tar\.gz)$/;

export interface JoinParts {
  readonly clusterId: string;
  /** The current server list, in the format of the `servers` setting. */
  servers(): readonly string[];
  /** `ringrift up` publishes files in its `downloads` subdirectory. */
  readonly dataDir: string;
  credentials(): Credentials;
  links(): MeshStatus["links"];
  readonly revocations: Pick<NodeRevocations, "all" | "readmit">;
  isRetired(nodeId: string): boolean;
  wallSeconds(): number;
}

/** Adds the routes that `ringrift up` and `install.sh` use on joining hosts. */
export function addJoinRoutes(app: EndpointsApp, parts: JoinParts): void {
  const { clusterId, revocations } = parts;
  const directory = join(parts.dataDir, "downloads");
  const addRoute = routeAdder(app, "cluster", refusals);
  addRoute("POST /v1/join", {
    does: "Issues a node key to a host that runs `ringrift up --join`. The join token itself is never transmitted.",
    role: "public",
    audit: ({ body }) => (body.token === undefined ? null : `Join node ${body.nodeId} with a join token`),
    body: joinRequest,
    answers: {
      200: sealedResponse,
      403: "The join token belongs to another cluster, is older than 1 hour, or predates a revocation.",
      409: "The name is in use by another host, or the cluster uses certificates instead of keys.",
      ...undecided,
    },
    handle: async ({ body }) => {
      const { keyring, tls } = parts.credentials();
      if (keyring === null || tls !== null)
        throw new RingRiftError(
          `This server has ${tls === null ? "no cluster key" : "mutual TLS enabled"}, so hosts cannot join with a token.`,
          {
            code: "JOIN_WITHOUT_KEYS",
            nextStep:
              tls === null
                ? "Set it up with `sudo ringrift up`."
                : "Issue a certificate for the host. See `ringrift manual mutual-tls`.",
          },
        );
      const installScript = await readFile(join(directory, "install.sh"), "utf8").catch(() => null);
      const isRetired = parts.isRetired(body.nodeId);
      const facts = { clusterId, servers: parts.servers(), installScript, isRetired };
      const respond = (): z.output<typeof sealedResponse> =>
        answerJoin(
          body,
          { keyring: { ...keyring, revocations: revocations.all() }, facts, links: parts.links },
          parts.wallSeconds() * 1000,
        );
      // For a revoked name, this throws unless the token is newer than the revocation.
      const response = respond();
      if (revocations.all().get(body.nodeId)?.isBlocked !== true) return response;
      await revocations.readmit(body.nodeId);
      // Readmission can extend the revocation to more cluster keys.
      return respond();
    },
  });

  const downloads = { running: 0 };
  addRoute("GET /downloads/:file", {
    does: "Serves `install.sh` and the self-contained archives for offline installation.",
    role: "public",
    parameters: { file: "`install.sh`, an archive that it references, or `ca.pem`." },
    answers: {
      200: { meaning: "The file.", texts: ["application/octet-stream"] },
      404: "File not found on this server.",
      503: "Too many concurrent downloads.",
    },
    handle: ({ file }, context) =>
      sendDownload(context, isDownload.test(file) ? join(directory, file) : null, downloads),
  });
}

async function sendDownload(
  context: Context,
  path: string | null,
  downloads: { running: number },
): Promise<Response> {
  if (downloads.running >= maxDownloads)
    throw new RingRiftError(`${maxDownloads} downloads are in progress.`, {
      code: "TOO_MANY_DOWNLOADS",
      nextStep: "Try again later.",
    });
  const file = path === null ? null : await open(path).catch(() => null);
  if (file === null)
    throw new RingRiftError("This file is not available.", {
      code: "NOT_FOUND",
      nextStep: "Run `sudo ringrift up` on the server to see which files it serves.",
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
  // The body may never be read, as with HEAD.
  context.env.outgoing.once("close", () => stream.destroy());
  return context.body(Readable.toWeb(stream) as ReadableStream, 200, headers);
}
