// core: pure
import { readBoolean } from "@ringrift/protocol/internal";
import { z } from "zod";

/** The `exec` section of a kubeconfig user. */
export interface ExecConfig {
  readonly apiVersion: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly provideClusterInfo: boolean;
  readonly installHint: string;
}

// `spawn` would quote such a value in its error.
const text = z.string().refine((value) => !value.includes("\0"), "expected text without NUL characters");

export const execConfigSchema: z.ZodType<ExecConfig> = z
  .object({
    apiVersion: z.enum(["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"]),
    command: text.min(1),
    args: z.array(text).nullish(),
    env: z.array(z.object({ name: text.min(1), value: text.nullish() })).nullish(),
    provideClusterInfo: z.string().transform(readBoolean).pipe(z.boolean("expected true or false")).nullish(),
    installHint: z.string().nullish(),
    interactiveMode: z
      .enum(["Never", "IfAvailable", ""], "expected Never or IfAvailable, because there is no terminal")
      .nullish(),
  })
  .transform(({ apiVersion, command, args, env, provideClusterInfo, installHint }) => ({
    apiVersion,
    command,
    args: args ?? [],
    env: Object.fromEntries((env ?? []).map(({ name, value }) => [name, value ?? ""])),
    provideClusterInfo: provideClusterInfo ?? false,
    installHint: installHint?.trim().replace(/\s+/g, " ").slice(0, 500) ?? "",
  }));
