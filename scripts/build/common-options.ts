import type { BuildOptions } from 'esbuild'

/** The esbuild options that the library and the command share, including every `define` that the sources need. */
export interface CommonOptions extends BuildOptions {
  absWorkingDir: string
}
