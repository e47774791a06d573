import { invalidKey } from '../../../util/key-path.ts'

export const CONTROL_TOKEN_VARIABLE = 'SAMSA_CONTROL_TOKEN'

/**
 * Checks that a token fits in an `Authorization: Bearer` header.
 *
 * @param source the option or variable to name in the error, which never contains the token
 * @throws TypeError
 */
export function checkControlToken(token: unknown, source: string): void {
  if (typeof token === 'string' && /^[!-~]{1,1024}$/.test(token)) return
  throw invalidKey(
    source,
    'must be a string of 1 to 1024 printable ASCII characters, without spaces or line breaks',
  )
}
