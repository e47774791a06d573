/** Masks the log directory chosen for a new replica, which varies. */
export const maskLogDirs = (lines: readonly string[]): string[] =>
  lines.map((text) => (text.startsWith('{') ? text.replace(/\/\w+(?=")/g, '/<any>') : text))
