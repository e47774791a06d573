/** The JavaScript runtime. Bun and Deno implement most of Node's API, but not all of it. */
export const RUNTIME: 'Node' | 'Bun' | 'Deno' = process.versions.bun
  ? 'Bun'
  : process.versions.deno
    ? 'Deno'
    : 'Node'
