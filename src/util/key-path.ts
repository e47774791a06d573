/** An error or a warning about a document. */
export interface Problem {
  readonly message: string
  /** The path of the key, such as `topics.orders.records[1]`. The message starts with it. */
  readonly keyPath?: string | undefined
}

/** Adds the file and the line to a problem's message. */
export type Locate = (problem: Problem) => string

/** @param predicate follows the path in the message, such as `must be a list` */
export const keyProblem = (keyPath: string, predicate: string): Problem => ({
  keyPath,
  message: `${keyPath} ${predicate}`,
})

/** @param problem a message that does not name the key */
export const problemAt = (keyPath: string, problem: string): Problem => ({
  keyPath,
  message: `${keyPath}: ${problem}`,
})

export const problemError = ({ message, keyPath }: Problem, options?: ErrorOptions): TypeError =>
  Object.assign(new TypeError(message, options), { keyPath })

/** Returns the error for a {@link keyProblem}. */
export const invalidKey = (keyPath: string, predicate: string): TypeError =>
  problemError(keyProblem(keyPath, predicate))

/** Returns the error for a {@link problemAt}. */
export const errorAt = (keyPath: string, problem: string, options?: ErrorOptions): TypeError =>
  problemError(problemAt(keyPath, problem), options)

/** Gives the key another name in the message. */
export const withKeyName = ({ message, keyPath = '' }: Problem, name: string): string =>
  name + message.slice(keyPath.length)
