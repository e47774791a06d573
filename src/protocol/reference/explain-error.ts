import { ERROR_REMEDIES } from '../error-remedies.js'
import { type ErrorName, errorName, type KafkaError } from '../errors.js'
import { errorReferences } from './errors.js'

/** Returns an error's message. If that ends with the bare error name, its meaning and a remedy follow. */
export function explainError({ code, message }: KafkaError): string {
  const name = errorName(code) as ErrorName
  const reference = errorReferences[name]
  if (reference === undefined || !message.endsWith(name)) return message
  return `${message}. ${reference.meaning} ${ERROR_REMEDIES[name] ?? reference.cause}`.replaceAll(
    '`',
    '',
  )
}
