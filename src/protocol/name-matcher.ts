import { finishesWithin } from '../env/time/time-limit.js'
import { translatePattern } from '../util/patterns/pattern-syntax.js'
import { compileRe2 } from './java/re2.js'

/** An exact name, or a pattern given as a RegExp or as a string between slashes. */
export type NameSelector = string | RegExp

/** Receives a warning if a pattern exceeds its time limit. */
export type OnPatternTimeout = (warning: string) => void

const BETWEEN_SLASHES = /^\/(.*)\/([a-z]*)$/s
/** Backtracking can take exponential time in a repeated group. */
const REPEATED_GROUP = /\)[*+{]/
/** Syntax that the translation may read as Java or Python do, such as `\Z` and `a{,3}`. */
const AMBIGUOUS_SYNTAX = /\\[aehpzAPQUZ]|\\[ux]\{|\{,|\[:|\[\^?\]/
/** Characters that the translation treats differently: line ends, surrogates, and case variants of `s` and `k`. */
const AMBIGUOUS_TEXT = /[\r\u2028\u2029\ud800-\udfff\u017f\u212a]/
const MAX_MATCH_MS = 500

/**
 * Returns a predicate that matches the exact name or the pattern.
 *
 * @throws SyntaxError if the text between slashes is not a valid regular expression
 */
export function nameMatcher(
  selector: NameSelector,
  onTimeout?: OnPatternTimeout,
): (name: string) => boolean {
  return patternMatcher(selector, onTimeout) ?? ((name) => name === selector)
}

/**
 * Returns a predicate for paths that contain the text or match the pattern. Without a selector, all
 * paths match.
 *
 * @throws SyntaxError as {@link nameMatcher}
 */
export function pathMatcher(
  selector: NameSelector | undefined,
  onTimeout?: OnPatternTimeout,
): (path: string) => boolean {
  if (selector === undefined) return () => true
  return patternMatcher(selector, onTimeout) ?? ((path) => path.includes(selector as string))
}

function patternMatcher(
  selector: NameSelector,
  onTimeout?: OnPatternTimeout,
): ((text: string) => boolean) | undefined {
  const pattern = typeof selector === 'string' ? patternOf(selector) : selector
  if (pattern === undefined) return undefined
  // A global or sticky RegExp would resume from its last match.
  const stateless = new RegExp(pattern.source, pattern.flags.replace(/[gy]/g, ''))
  const engine = REPEATED_GROUP.test(pattern.source) ? linearForm(stateless, onTimeout) : stateless
  return (text) => engine.test(text)
}

/** Returns a matcher that takes linear time where this gives JavaScript's result, and else has a time limit. */
function linearForm(pattern: RegExp, onTimeout?: OnPatternTimeout): Pick<RegExp, 'test'> {
  const limited = withTimeLimit(pattern, onTimeout)
  if (AMBIGUOUS_SYNTAX.test(pattern.source)) return limited
  try {
    const { re2 } = translatePattern(`(?${pattern.flags})${pattern.source}`)
    if (re2 === undefined) return limited
    const linear = compileRe2(re2)
    return { test: (text) => (AMBIGUOUS_TEXT.test(text) ? limited : linear).test(text) }
  } catch {
    return limited
  }
}

/** A name that runs out of time does not match, and is not tested again. */
function withTimeLimit(pattern: RegExp, onTimeout?: OnPatternTimeout): Pick<RegExp, 'test'> {
  const timedOut = new Set<string>()
  return {
    test(name) {
      let isMatch = false
      const match = (): void => {
        isMatch = pattern.test(name)
      }
      if (timedOut.has(name)) return false
      if (finishesWithin(MAX_MATCH_MS, match)) return isMatch
      timedOut.add(name)
      onTimeout?.(
        `The pattern ${pattern} timed out after ${MAX_MATCH_MS} ms on a text of ${name.length} characters, which counts as not matching. Rewrite it without a repeated group`,
      )
      return false
    },
  }
}

function patternOf(text: string): RegExp | undefined {
  const match = BETWEEN_SLASHES.exec(text)
  return match === null ? undefined : new RegExp(match[1]!, match[2])
}
