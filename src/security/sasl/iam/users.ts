import { errorAt } from '../../../util/key-path.ts'

/** The setting that lists the access keys. */
export const IAM_USERS = 'samsa.iam.users'
/** The mechanisms that carry Amazon MSK's signed requests. */
export const IAM_MECHANISMS: readonly string[] = ['AWS_MSK_IAM', 'OAUTHBEARER']

/** Secret access keys by access key ID. */
export type IamUsers = ReadonlyMap<string, string>

/** @throws TypeError that quotes neither value, because they may have been swapped */
export function checkIamUser(keyId: string, secret: unknown, source: string): void {
  if (!/^[\w.@-]+$/.test(keyId)) {
    throw errorAt(source, 'a key ID must consist of letters, digits and . _ @ -')
  }
  if (typeof secret !== 'string' || !/^[^\s,]+$/.test(secret)) {
    throw errorAt(source, 'a secret must be a non-empty string without spaces or commas')
  }
}

/**
 * Parses `KEY_ID:SECRET` entries.
 * @param source the option or setting, for error messages
 * @throws TypeError
 */
export function parseIamUsers(entries: readonly string[], source: string): IamUsers {
  const users = new Map<string, string>()
  for (const entry of entries) {
    const colon = entry.indexOf(':')
    if (colon < 0) throw new TypeError(`${source}: expected KEY_ID:SECRET`)
    const keyId = entry.slice(0, colon)
    const secret = entry.slice(colon + 1)
    checkIamUser(keyId, secret, source)
    if (users.has(keyId)) throw errorAt(source, 'a key ID is specified twice')
    users.set(keyId, secret)
  }
  return users
}

/** Formats the value of {@link IAM_USERS}. */
export const formatIamUsers = (users: IamUsers): string =>
  [...users].map(([keyId, secret]) => `${keyId}:${secret}`).join(',')
