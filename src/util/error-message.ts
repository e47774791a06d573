/** An error whose message also has these lines, after the problem. Each is a remedy that the user can copy. */
interface Advised {
  advice?: readonly string[]
}

/** Adds lines of advice to an error and to its message. */
export function withAdvice<E extends Error>(error: E, ...advice: readonly string[]): E {
  if (advice.length === 0) return error
  error.message = [error.message, ...advice].join('\n')
  return Object.assign(error, { advice: [...adviceOf(error), ...advice] })
}

/** Returns the advice of an error, or of the causes whose messages it repeats. */
export function adviceOf(error: unknown): readonly string[] {
  for (let each = error; each instanceof Error; each = each.cause) {
    const { advice } = each as Advised
    if (advice) return advice.filter((line) => (error as Error).message.includes(`\n${line}`))
  }
  return []
}

/** Returns the message of an error without its advice. */
export function problemOf(error: unknown): string {
  let problem = error instanceof Error ? error.message : String(error)
  for (const line of adviceOf(error)) problem = problem.replace(`\n${line}`, '')
  return problem
}

/** Records which words of an error's message are names of options, so that a kit can spell them in its language. */
export const withOptionNames = <E extends Error>(error: E, optionNames: readonly string[]): E =>
  Object.assign(error, { optionNames })

/** Returns the option names of an error, or of its causes. */
export function optionNamesOf(error: unknown): readonly string[] | undefined {
  if (!(error instanceof Error)) return undefined
  return (error as { optionNames?: readonly string[] }).optionNames ?? optionNamesOf(error.cause)
}

/** Returns the token that continues the write which an error, or one of its causes, has ended. */
export function resumeTokenOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined
  return (error as { resumeToken?: string }).resumeToken ?? resumeTokenOf(error.cause)
}

/** Appends text to the problem that an error states, before its advice. */
export function addToMessage(error: Error, text: string): void {
  error.message = [problemOf(error) + text, ...adviceOf(error)].join('\n')
}
