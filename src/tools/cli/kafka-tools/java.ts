import { ErrorCode, errorName, errorText, KafkaError } from '../../../protocol/errors.ts'
import { ToolError } from './options.ts'

/** Java's syntax and messages, where Kafka's tools expose them. */

/** Compiles a Java regular expression. @throws ToolError, also for syntax that JavaScript would misread */
export function javaRegex(source: string, isAnchored: boolean): RegExp {
  const ignoresCase = source.startsWith('(?i)')
  const body = source
    .slice(ignoresCase ? '(?i)'.length : 0)
    .replace(/\\Q([\s\S]*?)(?:\\E|$)|\\([\s\S])/g, (all, quoted?: string, escaped?: string) => {
      if (quoted !== undefined) return quoted.replace(/[^\w]/g, '\\$&')
      if (!/[AGHPRVXZaehpvz]/.test(escaped!)) return all
      throw new ToolError(`${all} in the regular expression ${source} is not supported by samsa`)
    })
  if (/\[[^\]]*(&&|[^\\]\[)/.test(body.replace(/\\[\s\S]/g, '_'))) {
    throw new ToolError(`Nested character classes, as in ${source}, are not supported by samsa`)
  }
  try {
    const plain = new RegExp(body, ignoresCase ? 'i' : '')
    return isAnchored ? new RegExp(`^(?:${body})$`, plain.flags) : plain
  } catch {
    throw new ToolError(`${source} is an invalid regex.`)
  }
}

/** Compiles a `--topic` filter: regular expressions separated by commas (Kafka's `IncludeList`). */
export function topicFilter(text: string): RegExp {
  const source = text.trim().replaceAll(',', '|').replaceAll(' ', '')
  return javaRegex(source.replace(/^["']+|["']+$/g, ''), true)
}

/** Splits like `String.split`, which drops trailing empty strings. */
export function javaSplit(text: string, separator: string | RegExp): string[] {
  const parts = text.split(separator)
  while (text !== '' && parts.at(-1) === '') parts.pop()
  return parts
}

const DURATION = /^P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d*)?)S)?)?$/i

/** Parses an ISO 8601 duration such as `PT1H30M` to milliseconds. @throws ToolError */
export function javaDurationMs(text: string): number {
  const match = DURATION.exec(text)
  if (match === null) throw new ToolError(`Invalid duration ${text}: expected PnDTnHnMnS`)
  const [days, hours, minutes, seconds] = match.slice(1).map((part) => Number(part ?? 0))
  return Math.floor((((days! * 24 + hours!) * 60 + minutes!) * 60 + seconds!) * 1000)
}

/** The exception classes whose names do not follow from the name of the error. */
const EXCEPTIONS: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NON_EMPTY_GROUP, 'GroupNotEmpty'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'GroupAuthorization'],
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'TopicAuthorization'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'ClusterAuthorization'],
  [ErrorCode.SASL_AUTHENTICATION_FAILED, 'SaslAuthentication'],
])
/** Default messages that only the tools print. */
const MESSAGES: ReadonlyMap<number, string> = new Map([
  [
    ErrorCode.OFFSET_OUT_OF_RANGE,
    'The requested offset is not within the range of offsets maintained by the server.',
  ],
  [ErrorCode.POLICY_VIOLATION, 'Request parameters do not satisfy the configured policy.'],
  [ErrorCode.GROUP_ID_NOT_FOUND, 'The group id does not exist.'],
  [ErrorCode.TOPIC_DELETION_DISABLED, 'Topic deletion is disabled.'],
  [
    ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC,
    'Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.',
  ],
])

/** Returns an error's message, or Kafka's default if the broker sent none. */
export function javaMessage(error: Error): string {
  if (!(error instanceof KafkaError) || error.message !== errorName(error.code))
    return error.message
  return MESSAGES.get(error.code) ?? errorText(error.code)
}

/** Formats an error like `Throwable.toString`. */
export function javaException(error: KafkaError): string {
  const words = errorName(error.code)
    .replace(/_EXCEPTION$/, '')
    .toLowerCase()
  const name =
    EXCEPTIONS.get(error.code) ?? words.replace(/(?:^|_)(.)/g, (_, first) => first.toUpperCase())
  return `org.apache.kafka.common.errors.${name}Exception: ${javaMessage(error)}`
}

/** Pads each cell to its width and joins them with spaces, like `%-15s %-15s`. */
export const paddedRow = (cells: readonly unknown[], widths: readonly number[]): string =>
  cells.map((cell, i) => String(cell).padEnd(widths[i] ?? 0)).join(' ')

/** Returns the length of the longest text, or `min` if that is greater. */
export const widthOf = (min: number, texts: readonly string[]): number =>
  texts.reduce((width, { length }) => Math.max(width, length), min)
