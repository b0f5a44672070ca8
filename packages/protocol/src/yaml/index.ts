export { isYamlMapping, parseYaml, type YamlDocument } from "./yaml-document.ts";
export { loadYamlText, readYamlText } from "./yaml-text.ts";
export { withSchemaTypes } from "./yaml-types.ts";
