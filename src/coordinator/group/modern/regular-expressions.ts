import type { RE2JS, RE2JSSyntaxException } from 're2js'
import type { Executor, Job } from '../../../env/threads/executor.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { compileRe2 } from '../../../protocol/java/re2.ts'

/** Maximum number of cached compiled expressions. */
export const MAX_COMPILED = 100

/** In characters. Compiling takes about 5 µs per character. */
export const MAX_EXPRESSION_LENGTH = 10_000

/** Maximum number of characters compiled on the event loop. More go to a worker. */
const MAX_INLINE_LENGTH = 500

/**
 * Maximum matching cost on the event loop, as compiled instructions times input characters. That
 * takes about 1 ms in the worst case.
 */
const MAX_INLINE_COST = 200_000

/** Number of characters of an overlong expression that the error message quotes. */
const SHOWN_LENGTH = 50

/** Error descriptions that differ between re2js and Kafka's re2j. */
const RE2J_DESCRIPTIONS: ReadonlyMap<string, string> = new Map([
  ['unexpected )', 'regexp/syntax: internal error'],
])

interface TopicsToMatch {
  readonly regexes: readonly string[]
  readonly topics: readonly string[]
}

interface MatchedTopics {
  /** For each expression, the indices of the matching topics. */
  readonly matches: readonly (readonly number[])[]
  /** For each expression, its syntax error, if any. */
  readonly errors: readonly (string | undefined)[]
}

/** Compiles regular expressions and finds the topics whose whole name matches. */
export const matchTopics: Job<TopicsToMatch, MatchedTopics> = {
  name: 'matchTopics',
  run: ({ regexes, topics }) => {
    const errors: (string | undefined)[] = []
    const compiled = regexes.map((regex, index) => {
      try {
        return compileRe2(regex)
      } catch (error) {
        errors[index] = descriptionOf(error)
        return undefined
      }
    })
    return { matches: compiled.map((regex) => matching(regex, topics)), errors }
  },
}

function matching(regex: RE2JS | undefined, topics: readonly string[]): number[] {
  if (regex === undefined) return []
  return topics.flatMap((topic, index) => (regex.matches(topic) ? [index] : []))
}

/**
 * Compiles and matches the regular expressions of subscriptions. As in Kafka, they use RE2 syntax,
 * so matching takes linear time for any client input.
 */
export class RegularExpressions {
  readonly #compiled = new Map<string, RE2JS>()
  /** The syntax errors of recently checked long expressions. Undefined means valid. */
  readonly #checked = new Map<string, string | undefined>()
  private readonly executor: Executor

  /** @param executor runs expensive compilations and matches */
  constructor(executor: Executor) {
    this.executor = executor
  }

  /**
   * Validates a long expression in a worker and caches the result for {@link require}.
   *
   * @returns undefined if no check is needed; rejects if the job fails
   */
  check(regex: string | null): Promise<void> | undefined {
    const isLong = regex !== null && regex.length > MAX_INLINE_LENGTH
    if (!isLong || regex.length > MAX_EXPRESSION_LENGTH || this.#checked.has(regex))
      return undefined
    return this.executor.run(matchTopics, { regexes: [regex], topics: [] }).then(({ errors }) => {
      putInCache(this.#checked, regex, errors[0])
    })
  }

  /** @throws KafkaError INVALID_REGULAR_EXPRESSION */
  require(regex: string): void {
    const reason = this.#checked.get(regex)
    if (reason !== undefined) throw invalid(regex, reason)
    if (!this.#checked.has(regex)) this.#compile(regex)
  }

  /**
   * Returns the matching topics of each expression (Kafka's `TopicRegexResolver`). An invalid
   * expression, which can only come from another implementation's record, matches nothing.
   *
   * @param mayDescribe checks whether the client may describe a topic; called once per topic
   */
  async resolve(
    regexes: Iterable<string>,
    topics: Iterable<string>,
    mayDescribe: (topic: string) => boolean,
  ): Promise<Map<string, Set<string>>> {
    const expressions = [...regexes]
    // Copy the names, because the metadata may change while the job runs.
    const names = [...topics]
    const matches =
      this.#matchInline(expressions, names) ??
      (await this.executor.run(matchTopics, { regexes: expressions, topics: names })).matches
    const matched = new Set(matches.flat())
    const authorized = new Set(
      names.filter((name, index) => matched.has(index) && mayDescribe(name)),
    )
    return new Map(
      expressions.map((regex, at) => {
        const found = matches[at]!.map((index) => names[index]!)
        return [regex, new Set(found.filter((name) => authorized.has(name)))]
      }),
    )
  }

  /** @returns undefined if matching is too expensive for the event loop */
  #matchInline(regexes: readonly string[], topics: readonly string[]): number[][] | undefined {
    const unknown = regexes.filter((regex) => !this.#compiled.has(regex))
    if (unknown.join('').length > MAX_INLINE_LENGTH) return undefined
    const compiled = regexes.map((regex) => this.#compileIfValid(regex))
    const instructions = compiled.reduce((sum, regex) => sum + (regex?.programSize() ?? 0), 0)
    const characters = topics.reduce((sum, topic) => sum + topic.length, 0)
    if (instructions * characters > MAX_INLINE_COST) return undefined
    return compiled.map((regex) => matching(regex, topics))
  }

  #compile(regex: string): RE2JS {
    const known = this.#compiled.get(regex)
    if (known !== undefined) return known
    const compiled = this.#parse(regex)
    putInCache(this.#compiled, regex, compiled)
    return compiled
  }

  #compileIfValid(regex: string): RE2JS | undefined {
    try {
      return this.#compile(regex)
    } catch (error) {
      if (error instanceof KafkaError) return undefined
      throw error
    }
  }

  #parse(regex: string): RE2JS {
    if (regex.length > MAX_EXPRESSION_LENGTH) {
      throw invalid(
        `${regex.slice(0, SHOWN_LENGTH)}…`,
        `it has ${regex.length} characters, more than ${MAX_EXPRESSION_LENGTH}`,
      )
    }
    try {
      return compileRe2(regex)
    } catch (error) {
      throw invalid(regex, descriptionOf(error))
    }
  }
}

/** Adds a cache entry, evicting the oldest if the cache is full. */
function putInCache<T>(known: Map<string, T>, regex: string, value: T): void {
  if (known.size >= MAX_COMPILED) {
    const [oldest] = known.keys()
    known.delete(oldest!)
  }
  known.set(regex, value)
}

function invalid(regex: string, reason: string): KafkaError {
  return new KafkaError(
    ErrorCode.INVALID_REGULAR_EXPRESSION,
    `SubscribedTopicRegex \`${regex}\` is not a valid regular expression: ${reason}.`,
  )
}

/** @throws the error itself if it is not a syntax error */
function descriptionOf(error: unknown): string {
  const { getDescription } = error as Partial<RE2JSSyntaxException>
  if (getDescription === undefined) throw error
  const description = getDescription.call(error)
  return RE2J_DESCRIPTIONS.get(description) ?? description
}
