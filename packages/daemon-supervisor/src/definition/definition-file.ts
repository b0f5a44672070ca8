import { dirname } from "node:path";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { parseYaml, readYamlText, withSchemaTypes } from "@ringrift/protocol/internal/yaml";
import type { DaemonDefinition, DefinitionProblem } from "./definition.ts";
import { type DefinitionHost, thisHost } from "./definition-host.ts";
import { problemsError, problemText } from "./definition-problems.ts";
import { readDefinitions } from "./definition-reader.ts";
import { fileSchema } from "./definition-schema.ts";

/**
 * Reads the text of a daemons file. `file` is named in errors, and paths of env files start from its folder.
 * @throws RingRiftError `DAEMONS_INVALID` with file, line, key and reason of every mistake.
 */
export function parseDaemonsFile(
  text: string,
  file: string,
  host: DefinitionHost = thisHost(dirname(file)),
): DaemonDefinition[] {
  const { data, errors, positionOf } = parseYaml(text);
  if (errors.length > 0)
    throw problemsError(errors.map(({ line, message }) => `${file}:${line}: ${message}`));
  const { definitions, problems } = readDefinitions(withSchemaTypes(data, fileSchema), host);
  if (problems.length > 0) {
    const at = (problem: DefinitionProblem): number => positionOf(problem.path).line;
    const inOrder = problems.toSorted((one, other) => at(one) - at(other));
    throw problemsError(inOrder.map((problem) => `${file}:${at(problem)}: ${problemText(problem)}`));
  }
  return definitions;
}

/**
 * Loads the daemons file at `path`.
 * @throws RingRiftError `DAEMONS_FILE_UNREADABLE`, or `DAEMONS_INVALID` with file, line, key and reason of every mistake.
 */
export function loadDaemonsFile(path: string): DaemonDefinition[] {
  let text: string;
  try {
    text = readYamlText(path);
  } catch (error) {
    throw new RingRiftError(`Failed to read daemons file ${path}: ${errorText(error)}`, {
      code: "DAEMONS_FILE_UNREADABLE",
      nextStep: "Specify a readable YAML file with a list under the `daemons` key.",
      cause: error,
    });
  }
  return parseDaemonsFile(text, path);
}
