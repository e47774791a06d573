import { toConsole } from '../../../env/process/console.ts'

/** A kafkajs log entry. */
export interface KafkajsLogEntry {
  readonly namespace: string
  readonly level: number
  readonly label: string
  readonly log: {
    readonly timestamp: string
    readonly message: string
    // biome-ignore lint/suspicious/noExplicitAny: as kafkajs has it
    readonly [key: string]: any
  }
}

/**
 * A level that lets errors through, like kafkajs's `ERROR`, but is distinct from it: a user who sets any real
 * level wants kafkajs's own log.
 */
const OWN_ERRORS = 3
const METHODS = { 1: 'error', 2: 'warn', 4: 'info', 5: 'log' } as const
/** Matches kafkajs's messages about errors thrown by user code. */
const USER_CODE_ERROR = /^(?:Error when calling|Failed to execute listener)/

/**
 * The `logLevel` and `logCreator` for kafkajs. They print errors from the user's handlers, but not the
 * connection errors caused by a broker restart.
 */
export const kafkajsLog = {
  logLevel: OWN_ERRORS as number as 1,
  logCreator: (logLevel: number) => (logLevel === OWN_ERRORS ? ownErrors : everything),
}

function ownErrors({ log }: KafkajsLogEntry): void {
  const { message, topic, partition, offset, error, stack } = log
  if (!USER_CODE_ERROR.test(message)) return
  const where = topic === undefined ? '' : ` for ${topic}-${partition} at offset ${offset}`
  toConsole('error', `${message}${where}:`, error ?? stack)
}

/** Logs like kafkajs's default logger. */
function everything({ namespace, level, label, log }: KafkajsLogEntry): void {
  const method = METHODS[level as keyof typeof METHODS]
  const message = `${namespace ? `[${namespace}] ` : ''}${log.message}`
  toConsole(method, JSON.stringify({ level: label, ...log, message }))
}
