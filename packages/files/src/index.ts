export { type LoadResult, loadFile, loadFileSync, retryLoad } from "./load-file.ts";
export { pathExists, readIfExists, readIfExistsSync } from "./read-file.ts";
export { replaceFile, replaceFileSync, syncDirectorySync } from "./replace-file.ts";
