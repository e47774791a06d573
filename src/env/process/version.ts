import { runtimeRequire } from './runtime-require.ts'

/** Defined by the build. */
declare const SAMSA_VERSION: string | undefined

/** The version of samsa. */
export const VERSION: string =
  typeof SAMSA_VERSION === 'string'
    ? SAMSA_VERSION
    : runtimeRequire<{ version: string }>('../../../package.json').version
