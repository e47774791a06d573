import { CONTROL_TOKEN_VARIABLE, checkControlToken } from '../../embedded/options/control-token.ts'
import type { Environment } from '../parsing/environment.ts'
import { UsageError } from '../parsing/usage.ts'

/**
 * Returns the control API token from the command line, or else from the environment.
 *
 * @throws UsageError for a malformed token
 */
export function resolveControlToken(
  option: string | undefined,
  environment: Environment,
): string | undefined {
  const token = option ?? (environment[CONTROL_TOKEN_VARIABLE] || undefined)
  if (token === undefined) return undefined
  try {
    checkControlToken(token, option === undefined ? CONTROL_TOKEN_VARIABLE : '--control-token')
    return token
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}
