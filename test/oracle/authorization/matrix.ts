import { ApiKey } from '../../../src/protocol/api-keys.js'
import { ADMIN } from '../../support/requests/secured.js'
import type { Session } from '../../support/requests/session.js'
import { GRANTS, NOBODY, userWith } from './grants.js'
import type { Question, World } from './question.js'

/** Nobody, and everybody with one ACL. */
const SINGLE = [NOBODY, ...GRANTS.map((each) => userWith(each))]

/** All who ask some of these questions. */
export const askersOf = (questions: readonly Question[]): string[] => [
  ...new Set([...SINGLE, ...questions.flatMap(combined)]),
]

/** Who may be allowed what it takes several ACLs for. */
const combined = ({ needs = [] }: Question): string[] =>
  combinationsOf(needs).map((grants) => userWith(...grants))

/** Every choice of two or more. */
function combinationsOf<T>(items: readonly T[]): T[][] {
  const choices: T[][] = [[]]
  for (const item of items) choices.push(...choices.map((each) => [...each, item]))
  return choices.filter(({ length }) => length > 1)
}

/** Puts each question as everybody whom it may matter to. */
export async function askEverybody(
  t: Session,
  questions: readonly Question[],
  world: World,
): Promise<void> {
  for (const question of questions) {
    const { label, api, version, body, unordered = false } = question
    const users = [...SINGLE, ...combined(question), ADMIN]
    const bodyFor = () => (typeof body === 'function' ? body(t, world) : body)
    await t.requestAs(users, label, ApiKey[api], version, bodyFor, { unordered })
  }
}
