import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ADMIN } from '../../support/requests/secured.ts'
import type { Session } from '../../support/requests/session.ts'
import type { AuthorizationCase, Resources } from './case.ts'
import { GRANTS, USER_WITHOUT_ACLS, userWith } from './grants.ts'

/** The user without ACLs, and one user for each single ACL. */
const BASE_USERS = [USER_WITHOUT_ACLS, ...GRANTS.map((each) => userWith(each))]

/** Returns all users that these cases need. */
export const usersOf = (cases: readonly AuthorizationCase[]): string[] => [
  ...new Set([...BASE_USERS, ...cases.flatMap(combinedUsers)]),
]

/** Returns a user for each combination of the ACLs that a request requires. */
const combinedUsers = ({ needs = [] }: AuthorizationCase): string[] =>
  combinationsOf(needs).map((grants) => userWith(...grants))

/** Returns every subset with at least two items. */
function combinationsOf<T>(items: readonly T[]): T[][] {
  const choices: T[][] = [[]]
  for (const item of items) choices.push(...choices.map((each) => [...each, item]))
  return choices.filter(({ length }) => length > 1)
}

/** Sends each request as every relevant user, and records the responses. */
export async function requestAsEveryUser(
  t: Session,
  cases: readonly AuthorizationCase[],
  resources: Resources,
): Promise<void> {
  for (const testCase of cases) {
    const { label, api, version, body, unordered = false } = testCase
    const users = [...BASE_USERS, ...combinedUsers(testCase), ADMIN]
    const bodyFor = () => (typeof body === 'function' ? body(t, resources) : body)
    await t.requestAs(users, label, ApiKey[api], version, bodyFor, { unordered })
  }
}
