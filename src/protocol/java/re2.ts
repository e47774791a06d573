import type { RE2JS } from 're2js'
import { runtimeRequire } from '../../env/process/runtime-require.ts'

/**
 * Compiles a regular expression in RE2 syntax, which matches in linear time whatever a client sends.
 * The engine takes 11 ms to initialize, so it is loaded on first use.
 *
 * @throws RE2JSSyntaxException
 */
export function compileRe2(expression: string): RE2JS {
  return loadEngine().RE2JS.compile(expression)
}

function loadEngine(): { readonly RE2JS: typeof RE2JS } {
  try {
    // esbuild bundles the target of a plain `require`, and initializes it on the first call.
    return require('re2js')
  } catch {
    // Unbundled ES modules have no `require`.
    return runtimeRequire('re2js')
  }
}
