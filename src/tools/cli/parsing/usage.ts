import { nearestName } from '../../../metadata/config/nearest-name.ts'
import { withAdvice } from '../../../util/error-message.ts'

export { isUnsignedInteger } from '../../../util/input-values.ts'

/** Maximum edit distance of a suggestion. Two swapped letters count as two edits. */
const MAX_EDITS = 2
const MAX_EDITS_PER_CHARACTER = 0.5

/** An invalid command line. The process exits with code 2. */
export class UsageError extends Error {
  private readonly reason: string
  private readonly remedies: readonly string[]

  /** @param command the command whose help the message refers to; `''` for the top-level help */
  constructor(reason: string, command = 'start', remedies: readonly string[] = []) {
    const help = ` (see '${`samsa ${command}`.trim()} --help')`
    super(remedies.length > 0 ? `${reason}${help}.` : `${reason}${help}`)
    this.reason = reason
    this.remedies = remedies
    withAdvice(this, ...remedies)
    this.name = 'UsageError'
  }

  /** Returns the same error, referring to the help of another command. */
  forCommand(command: string): UsageError {
    return new UsageError(this.reason, command, this.remedies)
  }
}

/** Runs `parse`, and converts a TypeError into a UsageError about the option. */
export function withUsageErrors<T>(option: string, parse: () => T): T {
  try {
    return parse()
  } catch (error) {
    throw error instanceof TypeError ? new UsageError(`${option}: ${error.message}`) : error
  }
}

/** Runs a parser whose errors name their option, and converts a TypeError into a UsageError. */
export function parseUsage<T>(parse: () => T): T {
  try {
    return parse()
  } catch (error) {
    throw error instanceof TypeError ? new UsageError(error.message) : error
  }
}

/** @throws UsageError unless the text has the form `key=value` */
export function parseKeyValue(option: string, text: string): readonly [key: string, value: string] {
  const equals = text.indexOf('=')
  if (equals > 0) return [text.slice(0, equals), text.slice(equals + 1)]
  throw new UsageError(`${option} ${text}: expected key=value`)
}

/**
 * Returns a "did you mean" suffix with the names that extend or shorten an unknown one, or else with the
 * nearest name, or `''`.
 */
export function suggestion(unknown: string, names: readonly string[], prefix = ''): string {
  const related = names.filter((name) => name.startsWith(unknown) || unknown.startsWith(name))
  const maxErrors = Math.min(MAX_EDITS_PER_CHARACTER, MAX_EDITS / unknown.length)
  const similar =
    related.length > 0 ? related : [nearestName(unknown, names, maxErrors) ?? []].flat()
  if (unknown === '' || similar.length === 0) return ''
  return `; did you mean ${similar.map((name) => prefix + name).join(' or ')}?`
}
