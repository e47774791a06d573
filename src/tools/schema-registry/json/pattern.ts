import { RE2JS } from 're2js'
import { type Translation, translatePattern } from '../../../util/patterns/pattern-syntax.ts'

/** A larger pattern would use up the budget of a schema comparison. */
const MAX_COMPARED_SIZE = 2_000

/**
 * Checks the syntax of a pattern without running it. Any pattern that JavaScript accepts can be registered.
 *
 * @throws SyntaxError
 */
export function checkPattern(pattern: string): void {
  try {
    new RegExp(pattern)
  } catch {
    const translation = translate(pattern)
    if (!(translation instanceof SyntaxError)) return
    throw new SyntaxError(
      `${JSON.stringify(pattern)} is not a valid regular expression: ${translation.message}`,
    )
  }
}

function translate(pattern: string): Translation | SyntaxError {
  try {
    return translatePattern(pattern)
  } catch (error) {
    if (error instanceof SyntaxError) return error
    throw error
  }
}

function automatonOf({ re2 }: Translation): RE2JS | undefined {
  if (re2 === undefined) return undefined
  try {
    return RE2JS.compile(re2)
  } catch {
    // RE2 allows at most 1000 repetitions.
    return undefined
  }
}

/** A pattern of a JSON Schema. Where its syntax permits, it matches in time linear in the input length. */
export class Pattern {
  readonly #translation: Translation | SyntaxError
  readonly #automaton: RE2JS | undefined
  /** Zero if a comparison cannot use the pattern. */
  readonly #comparedSize: number = 0
  private readonly source: string

  constructor(source: string) {
    this.source = source
    this.#translation = translate(source)
    if (this.#translation instanceof SyntaxError) return
    this.#automaton = automatonOf(this.#translation)
    const { size } = this.#translation
    if (this.#automaton && size <= MAX_COMPARED_SIZE) this.#comparedSize = size
  }

  /** The caller must limit the time, because a pattern may backtrack. @throws Error if it is unsupported */
  test(text: string): boolean {
    if (this.#translation instanceof SyntaxError) {
      // A text often matches without the unsupported part, which JavaScript reads as literal characters.
      if (new RegExp(this.source).test(text)) return true
      throw new Error(`cannot check the pattern ${this.source}: ${this.#translation.message}`)
    }
    return (this.#automaton ?? this.#translation.expression).test(text)
  }

  /** Estimates the cost of {@link matches}, in automaton steps. */
  effort(text: string): number {
    return this.#comparedSize * text.length
  }

  /** Like {@link test}, for comparing schemas. Returns undefined if the test could be slow. */
  matches(text: string): boolean | undefined {
    return this.#comparedSize > 0 ? this.test(text) : undefined
  }
}
