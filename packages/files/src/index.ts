export { type LoadResult, loadFile, loadFileSync, type Parse, retryLoad } from "./load-file.ts";
export { pathExists, readIfExists, readIfExistsSync } from "./read-file.ts";
export { type ReplaceOptions, replaceFile, replaceFileSync, syncDirectorySync } from "./replace-file.ts";
