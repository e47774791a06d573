import { type ErrorName, errorName, type KafkaError } from '../../protocol/errors.ts'
import { durationMs } from '../../util/duration.ts'
import { ERROR_REMEDIES } from './error-remedies.ts'
import { errorReferences } from './errors.ts'

/** The message of Apache Kafka and samsa for a config that is not a number. */
const NOT_A_NUMBER = /Invalid value (.*) for configuration (\S+): Not a number of type (\w+)$/

/** Returns an error's message. If that ends with the bare error name, its meaning and a remedy follow. */
export function explainError({ code, message }: KafkaError): string {
  const [, value, config, type] = NOT_A_NUMBER.exec(message) ?? []
  if (type !== undefined) return `${message}. ${numberRemedy(value!, config!, type)}`
  const name = errorName(code) as ErrorName
  const reference = errorReferences[name]
  if (reference === undefined || !message.endsWith(name)) return message
  // The user has selected no broker, and samsa has tried the leaders that the metadata names.
  const meaning = name === 'NOT_LEADER_OR_FOLLOWER' ? 'No leader was available.' : reference.meaning
  return `${message}. ${meaning} ${ERROR_REMEDIES[name] ?? reference.cause}`.replaceAll('`', '')
}

function numberRemedy(value: string, config: string, type: string): string {
  if (type === 'DOUBLE') return 'Specify a decimal number, such as 0.5.'
  if (/^[+-]?\d+$/.test(value)) return 'Specify an integer within the range of that type.'
  if (!config.endsWith('.ms')) return 'Specify an integer without a unit.'
  try {
    return `Specify milliseconds without a unit: ${value} is ${durationMs(value)}.`
  } catch {
    return 'Specify milliseconds as an integer without a unit.'
  }
}
