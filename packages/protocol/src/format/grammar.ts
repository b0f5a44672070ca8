// core: pure

/** "1 mount", "2 mounts". */
export function counted(count: number, singular: string, plural: string = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}

/** A name such as `mlx5_4` keeps its case. */
export function capitalized(text: string): string {
  return /^[a-z]+\d/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
}
