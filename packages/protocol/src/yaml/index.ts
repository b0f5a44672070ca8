export { isYamlMapping, parseYaml, type YamlDocument, yaml } from "./yaml-document.ts";
export { loadYamlText, readYamlText } from "./yaml-text.ts";
export { withSchemaTypes } from "./yaml-types.ts";
