import { apiNamed } from '../../protocol/apis.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { nameMatcher } from '../../protocol/name-matcher.ts'
import type { Exchange } from './exchange.ts'
import { isRoutineExchange } from './retention.ts'

/** An invalid filter expression. The message is shown to the user. */
export class FilterError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'FilterError'
  }
}

type Matcher = (exchange: Exchange) => boolean

/** Resolves a topic id to its name. Newer request versions carry only the id. */
export type NameOf = (topic: string) => string

/** A term, which may contain quoted parts: `client:"my app"`. */
const WORD = /(?:"[^"]*"|[^\s"])+/g
const ANY = '*'
const MAX_SUGGESTIONS = 3

const criteria: Readonly<Record<string, (value: string, nameOf: NameOf) => Matcher>> = {
  api: (value) => {
    const names = value.split(',').map(apiOf)
    return ({ api }) => api !== undefined && names.includes(api)
  },
  client: (value) => {
    const matchesName = matcherOf(value)
    return ({ clientId }) => typeof clientId === 'string' && matchesName(clientId)
  },
  connection: (value) => {
    const ports = value.split(',')
    return ({ connection: { id, clientPort } }) =>
      id === value || ports.includes(String(clientPort))
  },
  broker: (value) => {
    const id = numberOf(value)
    return ({ connection: { broker } }) => broker === id
  },
  error: (value) => {
    if (value === ANY) return hasFailed
    const names = value.split(',').map(errorOf)
    return ({ errors }) => errors.some((name) => names.includes(name))
  },
  topic: (value, nameOf) => {
    const matchesName = matcherOf(value)
    return ({ topics }) => topics.some((topic) => matchesName(nameOf(topic)))
  },
  group: (value) => {
    const matchesName = matcherOf(value)
    return ({ groups }) => groups.some(matchesName)
  },
  slower: (value) => {
    const ms = numberOf(value)
    return ({ durationMs }) => durationMs !== undefined && durationMs > ms
  },
  is: (value) => {
    if (value !== 'routine')
      throw new FilterError(`unknown kind of request "${value}": use is:routine`)
    return isRoutineExchange
  },
  after: (value) => {
    const after = numberOf(value)
    return ({ number }) => number > after
  },
}

/**
 * Parses a filter such as `api:Fetch,Produce client:billing error:* -topic:orders slower:100`. All terms must
 * match, and a leading `-` negates a term. A name between slashes is a regular expression.
 * @throws FilterError
 */
export function exchangeMatcher(text: string, nameOf: NameOf = (topic) => topic): Matcher {
  const matchers = (text.match(WORD) ?? []).map((word) => criterion(word, nameOf))
  return (exchange) => matchers.every((matches) => matches(exchange))
}

function criterion(word: string, nameOf: NameOf): Matcher {
  const isNegated = word.startsWith('-')
  const colon = word.indexOf(':')
  const name = word.slice(isNegated ? 1 : 0, Math.max(colon, 0))
  const value = word.slice(colon + 1).replaceAll('"', '')
  const known = Object.hasOwn(criteria, name) ? criteria[name] : undefined
  if (known === undefined || value === '') {
    const names = Object.keys(criteria).join(', ')
    throw new FilterError(
      `"${word}" is not a valid filter term: use NAME:VALUE, where NAME is one of ${names}`,
    )
  }
  const matches = known(value, nameOf)
  return isNegated ? (exchange) => !matches(exchange) : matches
}

function apiOf(text: string): string {
  const api = apiNamed(text)
  if (api === undefined) throw new FilterError(`unknown API "${text}"`)
  return api.name
}

function errorOf(text: string): string {
  const name = text.toUpperCase()
  if (Object.hasOwn(ErrorCode, name)) return name
  const similar = Object.keys(ErrorCode).filter((each) => name !== '' && each.includes(name))
  const advice =
    similar.length > 0 ? `: did you mean ${similar.slice(0, MAX_SUGGESTIONS).join(' or ')}?` : ''
  throw new FilterError(`unknown error "${text}"${advice}`)
}

const hasFailed = ({ refusal, errors, malformed, outcome }: Exchange): boolean =>
  refusal !== undefined ||
  errors.length > 0 ||
  outcome === 'closed' ||
  Object.values(malformed).some((each) => each?.severity === 'error')

function numberOf(text: string): number {
  const number = Number(text)
  if (!Number.isFinite(number)) throw new FilterError(`"${text}" is not a number`)
  return number
}

/** Matches a pattern, a whole name, or one of the names in a comma-separated list. */
function matcherOf(text: string): (name: string) => boolean {
  if (!text.startsWith('/')) {
    const names = new Set([text, ...text.split(',')])
    return (name) => names.has(name)
  }
  try {
    return nameMatcher(text)
  } catch (cause) {
    throw new FilterError(`${text}: ${(cause as Error).message}`)
  }
}
