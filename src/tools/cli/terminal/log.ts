import { inspect } from 'node:util'
import pino from 'pino'
import { AdjustableLogger, type Log4jLevel, type Logger } from '../../../env/logger.ts'
import { writeToStderr } from '../../../env/process/stdio.ts'
import { once } from '../../../protocol/once.ts'
import type { LogLevel } from './log-levels.ts'
import { escapeControls } from './terminal.ts'

/** Holds the node ID of a process that shares its log output with other nodes. */
export const NODE_VARIABLE = 'SAMSA_NODE'

/** ANSI colour codes by level: blue, green, yellow and red. */
const COLOURS: Readonly<Record<number, number>> = { 20: 34, 30: 32, 40: 33, 50: 31 }
const GREY = 90

/** `labelled` is text that names samsa, for an output that other programs share. */
export type LogFormat = 'json' | 'text' | 'coloured' | 'labelled'

/**
 * Creates a pino logger. It uses no transport and writes synchronously, so no line is lost at exit.
 *
 * @param write receives each line; by default it goes to stderr
 * @param onWarning also receives each warning that is written as text
 */
export function createLogger(
  level: LogLevel,
  format: LogFormat,
  write: (line: string) => void = writeToStderr,
  onWarning?: (fields: Readonly<Record<string, unknown>>, message: string) => void,
): Logger {
  const label = format === 'labelled' ? 'samsa ' : ''
  const writeText = (json: string): void => {
    const entry: Entry = JSON.parse(json)
    if (entry.level === pino.levels.values.warn) onWarning?.(entry.fields ?? {}, entry.msg)
    write(label + textLine(entry, format === 'coloured'))
  }
  // Creating a logger takes about 10 ms, and many brokers never log a message.
  const target = once(() =>
    format === 'json'
      ? pino({ level: 'debug', base: null, serializers: { err: serializeError } }, { write })
      : pino(
          { level: 'debug', base: null, nestedKey: 'fields', serializers: { err: inspectError } },
          { write: writeText },
        ),
  )
  const logger: Logger = {
    debug: (fields, message) => target().debug(fields, message),
    info: (fields, message) => target().info(fields, message),
    warn: (fields, message) => target().warn(fields, message),
    error: (fields, message) => target().error(fields, message),
  }
  const threshold = { level: level === 'silent' ? 'OFF' : (level.toUpperCase() as Log4jLevel) }
  return new AdjustableLogger(logger, threshold)
}

/** pino's `type` is the constructor's name, which the bundler may change. */
const serializeError = (err: unknown): unknown =>
  err instanceof Error ? { ...pino.stdSerializers.err(err), type: err.name } : err

const inspectError = (err: unknown): unknown =>
  err instanceof Error ? { inspected: inspect(err) } : err

interface Entry {
  readonly level: number
  readonly time: number
  readonly fields?: { readonly err?: { readonly inspected?: string } | null }
  readonly msg: string
}

/** Formats `[12:01:02.345] WARN: message {"partition":1}`, with any error indented below it. */
function textLine({ level, time, fields = {}, msg }: Entry, isColoured: boolean): string {
  const paint = (colour: number, text: string): string =>
    isColoured ? `\u001b[${colour}m${text}\u001b[39m` : text
  const { err, ...others } = fields
  const errorLines = err?.inspected?.split('\n')
  const json = escapeControls(JSON.stringify(errorLines === undefined ? fields : others))
  const label = paint(COLOURS[level]!, pino.levels.labels[level]!.toUpperCase())
  const head = `[${new Date(time).toISOString().slice(11, 23)}] ${label}: ${escapeControls(msg)}`
  const below = (errorLines ?? []).map((line) => `    ${escapeControls(line)}\n`).join('')
  return `${head}${json === '{}' ? '' : ` ${paint(GREY, json)}`}\n${below}`
}
