import { exitCodes } from "@ringrift/program/internal";
import {
  createdTokenSchema,
  type Role,
  roles,
  spanText,
  type TokenList,
  tokenListSchema,
  tokenNameSchema,
} from "@ringrift/protocol/internal";
import { type Command, CommanderError, Option } from "commander";
import { type ClientOptions, deleteJson, getAnswer, postJson } from "../ask/client.ts";
import type { FirstAnswer } from "../ask/first-answer.ts";
import { type CommandLine, examples, notice } from "../command-line.ts";
import { readDuration } from "../option-value.ts";
import { dateTime, table, tint } from "../screens/table.ts";

export function addToken(program: Command, line: CommandLine): void {
  const token = program
    .command("token")
    .description("Create, list or revoke API tokens")
    .addHelpText(
      "after",
      examples(
        "sudo ringrift token create prometheus --role viewer > prometheus.token",
        "sudo ringrift token create on-call --role operator --expires 90d",
        "sudo ringrift token list",
        "sudo ringrift token revoke on-call",
      ),
    );
  token
    .command("create <name>")
    .description("Create a token and print it once")
    .addOption(
      new Option(
        "--role <role>",
        "viewer reads; operator also acknowledges, silences, drains and retires; admin can do everything",
      )
        .choices(roles)
        .default("viewer"),
    )
    .option("--expires <duration>", `Lifetime (default: unlimited): ${spanText}`, readDuration("expires"))
    .action(async (name: string, { role, expires }: { readonly role: Role; readonly expires?: number }) => {
      const body = { name: readName(name), role, expiresInSeconds: expires };
      const created = createdTokenSchema.parse(
        await changeOnce(line, (server) => postJson("/v1/tokens", server, body)),
      );
      const end =
        created.expiresAt === null ? "does not expire" : `expires on ${dateTime(created.expiresAt)}`;
      if (!line.asJson)
        notice(`Created ${role} token ${name}, which ${end}. Store it now; it cannot be shown again.`);
      line.print({ json: created, screen: created.token });
    });
  token
    .command("list")
    .description("List tokens and their roles")
    .action(async () => {
      const { value } = await listTokens(line);
      line.print({ json: value, screen: tokensScreen(value) });
    });
  token
    .command("revoke <name>")
    .description("Revoke a token, and end its sessions and streams")
    .action(async (name: string) => {
      const path = `/v1/tokens/${readName(name)}`;
      line.print({
        json: await changeOnce(line, (server) => deleteJson(path, server)),
        screen: `Revoked token ${name}.`,
      });
    });
}

/** The error omits the input, which may be the secret instead of its name. */
function readName(name: string): string {
  const [issue] = tokenNameSchema.safeParse(name).error?.issues ?? [];
  if (issue === undefined) return name;
  throw new CommanderError(exitCodes.usage, "token", `Invalid token name: ${issue.message}.`);
}

function listTokens(line: CommandLine): Promise<FirstAnswer<TokenList>> {
  return line.ask((server) => getAnswer("/v1/tokens", tokenListSchema, server));
}

/** These changes are not idempotent, so a slow server must not cause a second request to another one. */
async function changeOnce(
  line: CommandLine,
  change: (server: ClientOptions) => Promise<unknown>,
): Promise<unknown> {
  const { server } = await listTokens(line);
  return await line.change(change, { server, timeoutMs: 10_000 });
}

function tokensScreen({ tokens, timestamp }: TokenList): string {
  if (tokens.length === 0)
    return "No named tokens. Create one with: ringrift token create NAME --role viewer";
  const expiry = (at: number): string =>
    at > timestamp ? dateTime(at) : tint(`expired ${dateTime(at)}`, "warn");
  return table(
    ["NAME", "ROLE", "CREATED", "EXPIRES"],
    tokens.map(({ name, role, createdAt, expiresAt }) => [
      name,
      role,
      dateTime(createdAt),
      expiresAt === null ? "never" : expiry(expiresAt),
    ]),
  );
}
