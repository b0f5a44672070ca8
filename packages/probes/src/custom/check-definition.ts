import { ProbeError } from "@ringrift/probe-kit";
import type { Shape } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { parseYaml, readYamlText, withSchemaTypes } from "@ringrift/protocol/internal/yaml";
import { z } from "zod";
import { checkSeverities } from "./plugin-output.ts";

/** What a definition has where it says nothing else. */
export const standardCheck = {
  intervalSeconds: 60,
  timeoutSeconds: 10,
  confirmRuns: 2,
  severity: "warning",
} as const;
export const maxChecks = 50;
export const checkName = /^[a-z][a-z0-9_-]{0,49}$/;

const definition = z.strictObject({
  name: z
    .string()
    .regex(
      checkName,
      "expected a lowercase letter followed by up to 49 letters, digits, dashes and underscores",
    ),
  /** Program and arguments; no shell reads them. */
  command: z.array(z.string().min(1).max(4096)).min(1).max(100),
  intervalSeconds: z.number().min(1).max(86_400).default(standardCheck.intervalSeconds),
  timeoutSeconds: z.number().min(0.1).max(600).default(standardCheck.timeoutSeconds),
  /** Runs in a row that confirm a fault. */
  confirmRuns: z.int().min(1).max(100).default(standardCheck.confirmRuns),
  severity: z.enum(checkSeverities).default(standardCheck.severity),
});
/** One check that a user brings: a program after the monitoring plugins' convention. */
export interface CheckDefinition extends Shape<typeof definition> {}

const fileSchema = z.strictObject({ checks: z.array(definition).max(maxChecks) });

/**
 * Reads the text of a checks file; `file` is named in errors.
 * @throws ProbeError `CHECKS_INVALID` that names every mistake.
 */
export function parseChecksFile(text: string, file: string): CheckDefinition[] {
  const { data, errors } = parseYaml(text);
  if (errors.length > 0)
    throw invalid(file, errors.map(({ line, message }) => `line ${line}: ${message}`).join("; "));
  const parsed = fileSchema.safeParse(withSchemaTypes(data, fileSchema));
  if (!parsed.success)
    throw invalid(
      file,
      parsed.error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join("; "),
    );
  const names = new Set<string>();
  for (const { name } of parsed.data.checks) {
    if (names.has(name)) throw invalid(file, `duplicate check name ${name}`);
    names.add(name);
  }
  return parsed.data.checks;
}

/** @throws ProbeError `CHECKS_INVALID` also where the file cannot be read. */
export function loadChecksFile(path: string): CheckDefinition[] {
  try {
    return parseChecksFile(readYamlText(path), path);
  } catch (error) {
    if (error instanceof ProbeError) throw error;
    throw invalid(path, errorText(error));
  }
}

function invalid(where: string, what: string): ProbeError {
  return new ProbeError(
    "CHECKS_INVALID",
    `${where}: ${what}`,
    "See `ringrift manual custom-checks` for the file format and plugin interface.",
  );
}
