import { NetworkError } from '../../../env/net/network.ts'
import { errorName, KafkaError } from '../../../protocol/errors.ts'

/** Returns an error's message, after Kafka's name for the error if it has one. */
export function describeError(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error)
  if (error instanceof NetworkError && error.code === 'ECONNREFUSED')
    return `${message}: it is not running`
  const name = error instanceof KafkaError ? errorName(error.code) : ''
  return message.includes(name) ? message : `${name}: ${message}`
}
